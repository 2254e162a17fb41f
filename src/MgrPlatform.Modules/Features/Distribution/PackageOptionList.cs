using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Secrets;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>The arguments <c>--option</c> and <c>--reset-option</c>. A null value stands for the latter.</summary>
internal static class PackageOptionList
{
    /// <exception cref="CommandException">An argument is malformed, or names an option twice.</exception>
    public static Dictionary<string, string?> Read(CommandRequest request)
    {
        Dictionary<string, string?> options = new(StringComparer.Ordinal);
        string? last = null;
        foreach (var word in Words(request, "option"))
        {
            if (word.Split('=', 2) is [var name, var value] && (last is null || IsMeantAsName(name)))
            {
                Add(name, value);
                last = name;
            }
            else if (last is not null)
            {
                options[last] += $",{word}"; // Ceph's CLI splits the value of a repeatable flag at its commas.
            }
            else
            {
                // The word is not quoted, because it may be a password whose name was forgotten.
                throw new CommandException(Errno.Invalid, "write each --option as NAME=VALUE");
            }
        }

        foreach (var name in Words(request, "reset_option"))
        {
            Add(name, null);
        }

        return options;

        void Add(string name, string? value)
        {
            if (!OptionDeclaration.IsValidName(name))
            {
                throw new CommandException(
                    Errno.Invalid, $"'{ModuleText.Printable(name)}' is not the name of an option; omit the prefix mgr/MODULE/");
            }

            if (!options.TryAdd(name, value))
            {
                throw new CommandException(Errno.Invalid, $"the option '{name}' is given twice");
            }
        }
    }

    /// <param name="declarations">Null if the code has not been loaded, so that only stored secrets are known.</param>
    /// <exception cref="CommandException">One of the options is secret.</exception>
    public static void RefuseSecrets(
        Dictionary<string, string?> options, string module, ModuleDeclarations? declarations, ModuleSecrets secrets)
    {
        if (options.Keys.FirstOrDefault(name => secrets.IsSecret(module, declarations, name)) is { } secret)
        {
            throw new CommandException(
                Errno.Invalid,
                $"the option '{secret}' is secret, so nothing was changed; use 'ceph module secret set {module} {secret} -i FILE'");
        }
    }

    /// <returns>The values as they are stored, such as <c>true</c> for <c>yes</c>.</returns>
    /// <exception cref="CommandException">The code does not declare one of the options, or does not allow its value.</exception>
    public static Dictionary<string, string?> Validate(Dictionary<string, string?> options, string module, ModuleDeclarations declarations)
    {
        var table = new OptionTable(module, declarations.Options);
        try
        {
            return options.ToDictionary(static option => option.Key, option => Normalize(option.Key, option.Value));
        }
        catch (ModuleCallException error)
        {
            throw new CommandException(Errno.Invalid, $"nothing was changed, because of an invalid option: {error.Message}");
        }

        string? Normalize(string name, string? text) =>
            text is null ? null : OptionChange.Of(module, table, name, FromYaml(table.Find(name), text), stored: null).Text;
    }

    /// <summary><c>module apply</c> sends values as they are written, because only the new code knows which are booleans.</summary>
    private static string FromYaml(OptionDeclaration? option, string text) => (option?.Type, text.ToLowerInvariant()) switch
    {
        ("bool", "yes" or "on") => "true",
        ("bool", "no" or "off") => "false",
        _ => text,
    };

    /// <summary>A mistyped name must give an error, and not become a part of the previous value.</summary>
    private static bool IsMeantAsName(string text) => text.StartsWith("mgr/", StringComparison.Ordinal) || !text.Any("/:?&".Contains);

    private static IEnumerable<string> Words(CommandRequest request, string name) =>
        request.Command[name] is JsonArray words ? words.Select(static word => $"{word}") : [];
}
