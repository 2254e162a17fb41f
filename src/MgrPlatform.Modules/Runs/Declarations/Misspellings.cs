using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;
using static MgrPlatform.Modules.Data.Basics.MemberNames;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// Finds misspellings among the properties that an SDK did not read. A misspelled permission or secret mark gets the stricter of its
/// two meanings. It does not fail the load, because the module may have been installed for a long time.
/// </summary>
internal sealed class Misspellings
{
    private const int MaxProperties = 32;
    private const int MaxMessages = 100;

    private const string Permission = "perm";
    private const string Secret = "secret";
    private const string SecretArgs = "secretargs";

    /// <summary>The security properties, each with other names that authors use for it. All names are normalized.</summary>
    private static readonly Dictionary<string, string[]> Synonyms = new(StringComparer.Ordinal)
    {
        [Permission] = ["permission"],
        [Secret] = ["issecret", "sensitive"],
        [SecretArgs] = ["secretarguments", "secretnames", "secret", "sensitive"],
    };

    private readonly List<string> _messages = [];

    public ImmutableArray<string> Messages => [.. _messages];

    /// <summary>A message for each unknown property that resembles no valid one.</summary>
    public List<string> Ignored { get; } = [];

    /// <returns>The permission and secret arguments to enforce.</returns>
    public (string Permission, ImmutableArray<string> SecretNames) CheckCommand(
        JsonElement json, CommandDeclaration declared, ImmutableArray<string> secretNames)
    {
        var meant = Find(json, $"the command '{declared.Prefix}'");
        var permission = meant[Permission].Aggregate(declared.Permission, Stricter);
        var marked = meant[SecretArgs].Where(IsSet).SelectMany(value => MarkedArguments(declared, value));
        return (permission, [.. secretNames.Union(marked)]);
    }

    /// <returns>Whether a misspelled property marks it as secret.</returns>
    public bool CheckOption(JsonElement json, string name) => Find(json, $"the option '{name}'")[Secret].Any(IsSet);

    /// <returns>The permissions that misspelled properties ask for.</returns>
    public IEnumerable<string> CheckRoute(JsonElement json, string name) =>
        Find(json, $"the route '{name}'")[Permission].Select(static value => $"{value}");

    private static bool IsSet(JsonElement value) => value.ValueKind is not (JsonValueKind.False or JsonValueKind.Null);

    /// <summary>A value that is not a permission, such as "admin", leaves the command to administrators.</summary>
    private static string Stricter(string declared, JsonElement meant)
    {
        var both = $"{declared}{meant}";
        return both.AsSpan().ContainsAnyExcept("rwx") ? CommandPermission.Everything : string.Concat("rwx".Intersect(both));
    }

    /// <summary>A value that does not name arguments marks them all.</summary>
    private static List<string> MarkedArguments(CommandDeclaration command, JsonElement value)
    {
        if (!CommandSignature.TryParse(command.Signature, out var signature, out _))
        {
            return [];
        }

        var all = signature!.Arguments.Select(static argument => argument.Name).ToList();
        List<string> named = value.ValueKind == JsonValueKind.Array
            ? [.. value.EnumerateArray().Select(static name => $"{name}")]
            : [$"{value}"];
        return named.TrueForAll(all.Contains) ? named : all;
    }

    private static bool IsMisspellingOf(string valid, string written) =>
        Synonyms.GetValueOrDefault(valid, []).Append(valid).Any(name => IsNear(name, written));

    /// <returns>The values of the misspelled properties, by the normalized name that was meant.</returns>
    private ILookup<string, JsonElement> Find(JsonElement json, string subject)
    {
        List<(string Name, JsonElement Value)> found = [];
        if (TryGet(json, "unknown_properties", out var unknown) && unknown.ValueKind == JsonValueKind.Object)
        {
            var valid = Texts(json, "valid_properties", "", MaxProperties)
                .Select(static name => (Name: name, Key: Normalize(name))).ToList();
            foreach (var property in unknown.EnumerateObject().Take(MaxProperties).Where(static it => it.Name.Length <= MaxLength))
            {
                var written = Normalize(property.Name);
                if (valid.Find(candidate => IsMisspellingOf(candidate.Key, written)) is ({ } name, var key))
                {
                    found.Add((key, property.Value));
                    var effect = Synonyms.ContainsKey(key) ? "The stricter meaning applies" : "It is ignored";
                    Report($"{subject} has the unknown property '{property.Name}'; did you mean '{name}'? {effect}");
                }
                else if (Ignored.Count < MaxMessages)
                {
                    Ignored.Add(ModuleText.OneLine($"{subject} has the unknown property '{property.Name}', which is ignored"));
                }
            }
        }

        return found.ToLookup(static pair => pair.Name, static pair => pair.Value, StringComparer.Ordinal);
    }

    public void Report(string message)
    {
        if (_messages.Count < MaxMessages)
        {
            _messages.Add(ModuleText.OneLine(message));
        }
    }
}
