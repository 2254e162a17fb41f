using System.Text.Json;
using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Diagnose.Changes;

/// <summary>Reads <c>config log</c>, because ceph-mon does not write <c>config set</c> to the audit log like other commands.</summary>
internal static partial class OptionChanges
{
    public const int MaxVersions = 200;

    /// <summary>The newest comes first.</summary>
    public static IEnumerable<(string Text, DateTimeOffset Time)> Read(JsonElement log) =>
        from version in log.Items()
        from change in version.Items("changes")
        let name = change.Text("name")
        let value = change.Text("new_value")
        let action = change.At("new_value").ValueKind == JsonValueKind.Undefined ? "removed"
            : Tunable().IsMatch($"{name}={value}") ? $"set to '{value}'" : "set"
        select ($"The option {name} was {action}", CephTime.Parse(version.Text("timestamp")) ?? default);

    // Any other value can be a secret. So can a number in the option of a module or a gateway, such as a PIN.
    [GeneratedRegex(@"^(?!.*mgr/.*/)([^=]*/)?((osd|mon|mds|ms|bluestore|bluefs|paxos|debug)_\w+=(true|false|-?[0-9.]{1,20})"
        + @"|(public|cluster)_network=[0-9a-f.:/, ]{1,100})\z")]
    private static partial Regex Tunable();
}
