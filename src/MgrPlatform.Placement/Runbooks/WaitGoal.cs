using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>What a loop waits for, if its test cannot pass on reports that are older than the previous step.</summary>
/// <param name="Osds">The arguments of <c>safe-to-destroy</c>; null for a tool's drain.</param>
internal sealed record WaitGoal(string Description, string[]? Osds = null)
{
    // cephadm queues an OSD before its command returns, and prints this only while the queue is empty.
    private const string EmptyQueue = "No OSD remove/replace operations reported";

    public static WaitGoal Drained { get; } = new("the drain to finish");

    public static WaitGoal Emptied(IEnumerable<string> osds) => new("safe-to-destroy", [.. osds]);

    /// <returns>Null if the loop proves nothing.</returns>
    public static WaitGoal? Of(ScriptLoop loop)
    {
        // With an output format, safe-to-destroy succeeds whatever its answer is.
        if (loop.Test is not [var query, ..] || query.Words.Any(static word => word.Split('=')[0] is "-f" or "--format"))
        {
            return null;
        }

        return (CephLine.RemoveClientOptions(query.Words), loop.Test) switch
        {
            (["ceph", "osd", "safe-to-destroy", .. var osds], [_]) => Emptied(osds),
            (["ceph", "orch", "osd", "rm", "status"], [_, { Words: ["grep", _] or ["grep", "-q", _] } search])
                when search.Words[^1] is "No OSD" or EmptyQueue => Drained,
            _ => null,
        };
    }
}
