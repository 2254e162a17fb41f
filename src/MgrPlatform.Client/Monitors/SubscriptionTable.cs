using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// The client's subscriptions, each with the next version that it needs. A monitor keeps them only for one session, so they are
/// sent again in the next one, starting at the first version not yet received.
/// </summary>
public sealed class SubscriptionTable
{
    private readonly Dictionary<string, Subscription> _new = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Subscription> _sent = new(StringComparer.Ordinal);

    /// <summary>Whether any subscriptions have yet to be sent.</summary>
    public bool HasNew => _new.Count > 0;

    /// <param name="start">The first version to receive, or 0 to start with the latest.</param>
    /// <param name="once">Whether the subscription ends after one update.</param>
    public void Want(string name, ulong start, bool once)
    {
        var wanted = new Subscription(start, once ? SubscriptionFlags.Once : SubscriptionFlags.None);
        if (!_sent.TryGetValue(name, out var sent) || sent.Flags != wanted.Flags || start < sent.Start || start == 0)
        {
            _new[name] = wanted;
        }
    }

    /// <summary>
    /// Requests the latest version in full again, with the same flags, because the updates received could not be applied.
    /// </summary>
    public void Restart(string name)
    {
        if (_sent.Remove(name, out var sent))
        {
            _new.TryAdd(name, sent with { Start = 0 });
        }
    }

    public void Drop(string name)
    {
        _new.Remove(name);
        _sent.Remove(name);
    }

    /// <summary>The newest version was requested in full, and has not arrived.</summary>
    public bool AwaitsFullVersion(string name) =>
        (_new.TryGetValue(name, out var wanted) || _sent.TryGetValue(name, out wanted)) && wanted.Start == 0;

    /// <summary>
    /// Records that a version has arrived. The subscription continues with the next one, or ends if it was for one update.
    /// </summary>
    public void Got(string name, ulong version)
    {
        Got(_new, name, version);
        Got(_sent, name, version);
    }

    /// <summary>Returns the unsent subscriptions and marks them as sent.</summary>
    public Dictionary<string, Subscription> TakeNew()
    {
        var taken = new Dictionary<string, Subscription>(_new, StringComparer.Ordinal);
        foreach (var (name, subscription) in _new)
        {
            _sent[name] = subscription;
        }

        _new.Clear();
        return taken;
    }

    /// <summary>Marks all subscriptions as unsent, because the monitor has lost them with the session.</summary>
    public void Forget()
    {
        foreach (var (name, subscription) in _sent)
        {
            _new.TryAdd(name, subscription);
        }

        _sent.Clear();
    }

    private static void Got(Dictionary<string, Subscription> table, string name, ulong version)
    {
        if (!table.TryGetValue(name, out var subscription) || version < subscription.Start)
        {
            return;
        }

        if (subscription.Flags.HasFlag(SubscriptionFlags.Once))
        {
            table.Remove(name);
        }
        else
        {
            table[name] = subscription with { Start = version + 1 };
        }
    }
}
