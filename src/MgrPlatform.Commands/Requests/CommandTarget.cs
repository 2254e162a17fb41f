namespace MgrPlatform.Commands;

/// <summary>A command's target: <c>mon</c>, <c>osd</c>, <c>mds</c> or <c>mgr</c>, and an ID (empty: the serving daemon).</summary>
public readonly record struct CommandTarget(string Type, string Id)
{
    /// <summary>The command goes to one daemon, as with <c>ceph tell</c>.</summary>
    public bool IsDaemon => this is not ({ Type: "mgr" } or { Type: "mon", Id.Length: 0 });
}
