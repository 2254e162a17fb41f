using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Interop.Tests.Commands;

/// <summary>Lists how two replies to <c>get_command_descriptions</c> differ, except in help texts and in the manager's commands.</summary>
internal static class CommandTableComparison
{
    /// <returns>Lines of the form <c>COMMAND: DIFFERENCE</c>, in the notation of the manual.</returns>
    public static IEnumerable<string> Differences(JsonObject cephTable, JsonObject mgrpTable)
    {
        // Ceph can have several signatures for one prefix.
        var (ceph, mgrp) = (ByPrefix(cephTable), ByPrefix(mgrpTable));
        return from prefix in ceph.Concat(mgrp).Select(static command => command.Key).Distinct()
               from difference in !mgrp.Contains(prefix) ? ["missing"]
                   : !ceph.Contains(prefix) ? ["added"]
                   : ceph[prefix].SelectMany(command => CompareCommands(command, mgrp[prefix].Single()))
               select $"{prefix}: {difference}";
    }

    private static ILookup<string, JsonNode> ByPrefix(JsonObject table) => table
        .Select(static entry => entry.Value!)
        .Where(static command => !((CommandFlags)(int)command["flags"]!).HasFlag(CommandFlags.Manager))
        .ToLookup(static command => string.Join(' ', command["sig"]!.AsArray().OfType<JsonValue>()));

    private static List<string> CompareCommands(JsonNode ceph, JsonNode mgrp)
    {
        var (theirs, ours) = (Arguments(ceph), Arguments(mgrp));
        var shared = theirs.Keys.Intersect(ours.Keys).ToList();
        return
        [
            .. ((string[])["module", "perm", "flags"]).Where(field => !JsonNode.DeepEquals(ceph[field], mgrp[field])),
            .. CompareSets("", theirs.Keys, ours.Keys),
            .. shared.Where(name => theirs.IndexOf(name) != ours.IndexOf(name)).Select(static name => $"{name}.position"),
            .. shared.SelectMany(name => CompareArguments(name, theirs[name], ours[name])),
        ];
    }

    private static IEnumerable<string> CompareArguments(string name, JsonObject ceph, JsonObject mgrp)
    {
        var attributes = ceph.Concat(mgrp).Select(static attribute => attribute.Key).Except(["strings"]);
        return attributes.Where(attribute => Value(ceph, attribute) != Value(mgrp, attribute))
            .Select(attribute => $"{name}.{attribute}")
            .Concat(CompareSets($"{name}=", Choices(ceph), Choices(mgrp)));
    }

    private static IEnumerable<string> CompareSets(string label, IReadOnlyCollection<string> ceph, IReadOnlyCollection<string> mgrp) =>
        mgrp.Except(ceph).Select(item => $"+{label}{item}").Concat(ceph.Except(mgrp).Select(item => $"-{label}{item}"));

    private static OrderedDictionary<string, JsonObject> Arguments(JsonNode command) => new(
        command["sig"]!.AsArray().OfType<JsonObject>().Select(static argument => KeyValuePair.Create($"{argument["name"]}", argument)));

    private static string[] Choices(JsonObject argument) => argument["strings"]?.ToString().Split('|') ?? [];

    // Ceph's CLI reads these two as booleans that are true by default, however they are written.
    private static string? Value(JsonObject argument, string attribute) => attribute is "req" or "positional"
        ? (argument[attribute]?.ToString() is null or "true" or "True").ToString()
        : argument[attribute]?.ToString();
}
