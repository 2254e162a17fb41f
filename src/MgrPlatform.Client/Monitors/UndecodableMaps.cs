using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// The map types whose latest message could not be decoded. Such a map does not close the session, because the next session would
/// deliver the same map at once, and each reconnect would resend every pending command.
/// </summary>
internal sealed class UndecodableMaps
{
    /// <summary>EPROTO.</summary>
    public const int Errno = 71;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<MessageType, string> _reasons = [];

    /// <summary>An error message; null while all maps decode.</summary>
    public string? Problem => _reasons.Count == 0 ? null : Describe(_reasons.First());

    /// <summary>When to request the maps again in a new session, which may be with another monitor.</summary>
    public TimeSpan RetryAt { get; private set; } = TimeSpan.MaxValue;

    public static bool IsMap(MessageType type) =>
        type is MessageType.MonMap or MessageType.MgrMap or MessageType.OsdMap or MessageType.FsMap or MessageType.ServiceMap;

    public void Add(MessageType type, string reason, TimeSpan now, ICollection<MonitorClientEffect> effects)
    {
        if (_reasons.TryAdd(type, reason))
        {
            PostponeRetry(now);
            Announce(effects);
        }
    }

    public void Remove(MessageType type, ICollection<MonitorClientEffect> effects)
    {
        if (_reasons.Remove(type))
        {
            RetryAt = _reasons.Count == 0 ? TimeSpan.MaxValue : RetryAt;
            Announce(effects);
        }
    }

    public void PostponeRetry(TimeSpan now) => RetryAt = now + RetryInterval;

    private static string Describe(KeyValuePair<MessageType, string> failure) =>
        $"cannot decode the {failure.Key} from the monitors: {failure.Value}; check that this mgrp supports the cluster's Ceph release";

    private void Announce(ICollection<MonitorClientEffect> effects) =>
        effects.Add(new MonitorClientEffect.Happened(new MonitorEvent.MapProblemChanged(Problem)));
}
