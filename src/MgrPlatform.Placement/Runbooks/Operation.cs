using System.Text.Json.Nodes;

namespace MgrPlatform.Placement.Runbooks;

internal enum Verb
{
    /// <summary>Sends <see cref="Operation.Words"/> to the cluster.</summary>
    Send,
    Sleep,
    CheckStop,
    Stop,
    Start,
    Restart,

    /// <summary>The daemons no longer start when their host boots.</summary>
    Disable,
    Enable,

    /// <summary>Unlike a restart, the command returns while the host is still down.</summary>
    Reboot,

    /// <summary>Sets the CRUSH weight to 0, and purges each OSD once it is safe to destroy. Other daemons are removed at once.</summary>
    Drain,

    /// <summary>Marks each OSD out, and destroys it once that is safe.</summary>
    DrainForReplacement,
    AwaitDrain,

    /// <summary>The tool refuses the command while the target has OSDs.</summary>
    RequireDrained,

    /// <summary>The tool refuses the command while an OSD of the target is up or in.</summary>
    RequireUnused,
    Remove,

    /// <summary>Destroys an OSD's data without changing the OSD map.</summary>
    Erase,
    Create,
}

/// <summary>Selects daemons. A member that is null matches all.</summary>
/// <param name="Place">A host or a CRUSH bucket.</param>
/// <param name="Device">The path of a disk on that host.</param>
internal sealed record Target(string? Type = null, string? Id = null, string? Place = null, string? Device = null)
{
    /// <summary>The tool skips an OSD that is up.</summary>
    public bool IsOnlyIfDown { get; init; }

    public static Target Osd(string id) => new("osd", id.StartsWith("osd.", StringComparison.Ordinal) ? id[4..] : id);

    /// <summary>A name such as <c>mon.a</c>, or a type alone.</summary>
    public static Target Daemon(string name) => name.Split('.', 2) is [var type, var id] ? new(type, id) : new(name);

    public override string ToString() => Id is null ? Place ?? $"{Type}" : $"{Type}.{Id}";
}

/// <summary>What a line of a runbook does, whichever tool it uses.</summary>
internal sealed record Operation(Verb Verb, Target Target)
{
    public string[] Words { get; private init; } = [];

    /// <summary>The command map that <see cref="Words"/> stand for; null if they have yet to be bound.</summary>
    public JsonObject? Command { get; init; }

    /// <summary>Whether it only asks if a change is safe.</summary>
    public bool IsCheck => Verb == Verb.CheckStop || CephLine.IsCheck(Words);

    public bool ChangesNothing => IsCheck || Verb == Verb.Sleep;

    public IEnumerable<string> Values => Words.Concat([Target.Type, Target.Id, Target.Place, Target.Device]).OfType<string>();

    public static Operation Ceph(params string[] words) => new(Verb.Send, new Target()) { Words = words };
}
