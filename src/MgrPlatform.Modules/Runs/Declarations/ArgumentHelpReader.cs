using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// Reads the descriptions and examples of a command's arguments. A wrong name or example is treated like a misspelling: it fails
/// <c>module check</c>, and a manager ignores it.
/// </summary>
internal static class ArgumentHelpReader
{
    public static ImmutableArray<ArgumentHelp> Read(JsonElement json, CommandDeclaration command, string where, Misspellings misspellings)
    {
        if (!TryGet(json, ArgumentHelp.Member, out var members) || !CommandSignature.TryParse(command.Signature, out var signature, out _))
        {
            return [];
        }

        if (members.ValueKind != JsonValueKind.Object
            || members.EnumerateObject().Any(static member => member.Value.ValueKind != JsonValueKind.Object))
        {
            throw new FormatException($"'{where}{ArgumentHelp.Member}' must map argument names to objects with 'desc' and 'example'");
        }

        var described = ImmutableArray.CreateBuilder<ArgumentHelp>();
        foreach (var member in members.EnumerateObject().DistinctBy(static member => member.Name))
        {
            if (signature!.Arguments.FirstOrDefault(argument => argument.Name == member.Name) is not { } argument)
            {
                misspellings.Report($"the command '{command.Prefix}' describes '{member.Name}', but has no such argument");
                continue;
            }

            string Field(string name) => ModuleText.OneLine(Text(member.Value, name, $"{where}{ArgumentHelp.Member}.{member.Name}.", ""));
            var help = new ArgumentHelp(member.Name, Field("desc"), Field("example"));
            if (help.FindExampleError(argument) is { } error)
            {
                misspellings.Report($"the command '{command.Prefix}' has an invalid example for '{member.Name}': {error}");
                help = help with { Example = "" };
            }

            described.Add(help);
        }

        return described.ToImmutable();
    }
}
