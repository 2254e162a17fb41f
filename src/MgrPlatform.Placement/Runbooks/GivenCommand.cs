using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>Turns a command that is given by its prefix and arguments into operations. One that only reads has none.</summary>
internal static class GivenCommand
{
    /// <exception cref="NotSimulatedException">The command or one of its arguments is unknown.</exception>
    /// <exception cref="CommandException">A value is missing or invalid.</exception>
    public static Operation[] Translate(AssessedCommand given)
    {
        var row = CephCommandTable.Find(CephCommandTable.Cluster, given.Prefix)
            ?? CephCommandTable.Find(CephCommandTable.Module, given.Prefix)
            ?? throw new NotSimulatedException("it is not a known command of Ceph or of its modules");
        var command = Validate(given, row);
        string[] words = [.. row.Signature.Words, .. WordsOf(given, row.Signature, command)];
        if (row.OnlyReads(command) && !CephLine.IsCheck(words))
        {
            return [];
        }

        return ToolTable.Translate(new ToolLine(["ceph", .. words], host: null)) ?? [Operation.Ceph(words) with { Command = command }];
    }

    private static JsonObject Validate(AssessedCommand given, CephCommandRow row)
    {
        var command = new JsonObject { ["prefix"] = given.Prefix };
        foreach (var (name, values) in given.Arguments)
        {
            var argument = row.Signature.Arguments.FirstOrDefault(one => one.Name == name)
                ?? throw new NotSimulatedException($"the effect of its argument '{name}' is unknown");
            command[name] = !argument.IsList && values is [var only]
                ? only
                : new JsonArray([.. values.Select(static value => (JsonNode)value)]);
        }

        // A flag that is false is the same as one that is left out.
        var valid = new CommandValidator(row.Signature.Arguments, row.Exceptions).Validate(command, hasInput: true, out var error)
            ?? throw new CommandException(Errno.Invalid, error);
        foreach (var flag in row.Signature.Arguments.Where(one => IsFlag(one) && $"{valid[one.Name]}" == "false"))
        {
            valid.Remove(flag.Name);
        }

        return valid;
    }

    private static bool IsFlag(ArgumentDeclaration argument) => argument is { Type: ArgumentType.Bool, IsRequired: false };

    /// <summary>The simulators recognize a command by its values in the declared order, and by its flags.</summary>
    private static IEnumerable<string> WordsOf(AssessedCommand given, CommandSignature signature, JsonObject command) =>
        signature.Arguments.Where(argument => command.ContainsKey(argument.Name))
            .SelectMany(argument => IsFlag(argument) ? [$"--{argument.Name.Replace('_', '-')}"] : given.Arguments[argument.Name]);
}
