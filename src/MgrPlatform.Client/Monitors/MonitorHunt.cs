using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Searches for a monitor that accepts the client. It tries several in parallel, by priority and then in weighted random order. An
/// unreachable monitor is retried after a delay that grows from 0.1 s to 3.2 s. At the end of a round, the unfinished attempts are
/// closed in favor of other monitors, and the next round is longer.
/// </summary>
internal sealed class MonitorHunt
{
    // After one monitor rejects the client, the other attempts get this long to succeed.
    private static readonly TimeSpan RefusalGracePeriod = TimeSpan.FromSeconds(1);

    private readonly MonitorClientOptions _options;
    private readonly FillRandom _random;
    private readonly Dictionary<int, MonitorCandidate> _attempts = [];
    private List<MonitorCandidate> _candidates;
    private IReadOnlyList<EntityAddress> _seeds;
    private double _multiple = 1;
    private TimeSpan _roundEnd;
    private int _lastConnection;

    public MonitorHunt(MonitorClientOptions options, FillRandom random)
    {
        _options = options;
        _random = random;
        _seeds = options.Seeds;
        _candidates = [.. options.Seeds.Select(static seed => new MonitorCandidate("", seed, 0, 0))];
    }

    public bool IsOn { get; private set; }

    /// <summary>Counts the rounds that ended without a session or a refusal.</summary>
    public int FailedRounds { get; private set; }

    /// <summary>The most recent rejection by a monitor, or null if there was none in this hunt.</summary>
    public CloseReason? Refusal { get; private set; }

    /// <summary>The reason for the most recent failed attempt, to show in a timeout message.</summary>
    public string LastFailure { get; private set; } = "no monitor has responded";

    public TimeSpan NextWake
    {
        get
        {
            if (!IsOn)
            {
                return TimeSpan.MaxValue;
            }

            if (_attempts.Count < _options.HuntParallel)
            {
                return Min(_roundEnd, NextRetry());
            }

            return _roundEnd;
        }
    }

    /// <param name="isAgain">Whether a session was lost. The rounds then get longer, to avoid overloading busy monitors.</param>
    public void Begin(TimeSpan now, bool isAgain, ClientTickets? tickets, ICollection<MonitorClientEffect> effects)
    {
        IsOn = true;
        Refusal = null;
        if (isAgain)
        {
            _multiple = Math.Min(_multiple * _options.HuntBackoff, _options.HuntMaxMultiple);
        }

        NewRound(now);
        Fill(now, tickets, effects);
    }

    /// <summary>Shortens the rounds of the next hunt. Called periodically while a session lasts.</summary>
    public void ReduceBackoff() => _multiple = Math.Max(_multiple / _options.HuntBackoff, 1);

    /// <summary>
    /// Ends the hunt with this connection as the winner, and closes the others. Returns null if the attempt was already abandoned.
    /// </summary>
    public MonitorCandidate? Win(int connection, ICollection<MonitorClientEffect> effects)
    {
        if (!_attempts.Remove(connection, out var winner))
        {
            return null;
        }

        End(effects);
        return winner;
    }

    public void End(ICollection<MonitorClientEffect> effects)
    {
        CloseAttempts(effects);
        IsOn = false;
    }

    /// <summary>
    /// Handles a failed attempt. Returns true if a monitor has rejected the client and no other attempt is still in progress.
    /// </summary>
    public bool Fail(int connection, CloseReason reason, TimeSpan now, ClientTickets? tickets, ICollection<MonitorClientEffect> effects)
    {
        if (!_attempts.Remove(connection, out var candidate))
        {
            return false;
        }

        var address = candidate.Address.ToString();
        LastFailure = reason.Text.Contains(address, StringComparison.Ordinal) ? reason.Text : $"{address}: {reason.Text}";
        if (reason.Kind == CloseKind.AuthenticationRefused)
        {
            if (OtherMethod(candidate, reason.BadMethod) is { } method)
            {
                candidate.Method = method;
                Open(candidate, tickets, effects);
                return false;
            }

            Refusal = reason;
            _roundEnd = Min(_roundEnd, now + RefusalGracePeriod);
        }

        candidate.Fail(now);
        if (Refusal is null)
        {
            Fill(now, tickets, effects);
        }

        return Refusal is not null && _attempts.Count == 0;
    }

    /// <summary>
    /// Advances the time, starting new attempts and rounds as needed. Returns true if the round has ended with a rejection.
    /// </summary>
    public bool Pass(TimeSpan now, ClientTickets? tickets, ICollection<MonitorClientEffect> effects)
    {
        if (!IsOn)
        {
            return false;
        }

        if (_roundEnd <= now)
        {
            CloseAttempts(effects);
            if (Refusal is not null)
            {
                return true;
            }

            FailedRounds++;
            _multiple = Math.Min(_multiple * _options.HuntBackoff, _options.HuntMaxMultiple);
            NewRound(now);
        }

        Fill(now, tickets, effects);
        return false;
    }

    /// <summary>Replaces the candidates with the monitors of a monmap. A map without msgr2 addresses is ignored.</summary>
    public void Use(MonMap map)
    {
        var known = _candidates;
        List<MonitorCandidate> next = [];
        foreach (var name in map.Ranks)
        {
            if (map.Monitors.TryGetValue(name, out var monitor) && monitor.Addresses.Msgr2 is { } address)
            {
                var candidate = new MonitorCandidate(name, address, monitor.Priority, monitor.Weight);
                if (known.Find(earlier => Equals(earlier.Address.EndPoint, address.EndPoint)) is { } earlier)
                {
                    candidate.TakeOver(earlier);
                }

                next.Add(candidate);
            }
        }

        _candidates = next.Count > 0 ? next : known;
    }

    /// <summary>
    /// Adds the addresses that are new in the configuration. The others are skipped, because a monmap may have superseded them.
    /// </summary>
    public void AddSeeds(IReadOnlyList<EntityAddress> seeds)
    {
        foreach (var seed in seeds.Except(_seeds))
        {
            if (!_candidates.Exists(candidate => Equals(candidate.Address.EndPoint, seed.EndPoint)))
            {
                _candidates.Add(new MonitorCandidate("", seed, 0, 0));
            }
        }

        _seeds = seeds;
    }

    /// <summary>Counts a short-lived session as a failure, to prevent a tight reconnect loop.</summary>
    public void RecordFailure(EntityAddress address, TimeSpan now) =>
        _candidates.Find(candidate => Equals(candidate.Address.EndPoint, address.EndPoint))?.Fail(now);

    public void RecordSuccess(EntityAddress address) =>
        _candidates.Find(candidate => Equals(candidate.Address.EndPoint, address.EndPoint))?.Succeed();

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private void NewRound(TimeSpan now)
    {
        _roundEnd = now + (_options.HuntInterval * _multiple);
        if (_candidates.TrueForAll(static candidate => candidate.WasTried))
        {
            _candidates.ForEach(static candidate => candidate.WasTried = false);
        }
    }

    private void Fill(TimeSpan now, ClientTickets? tickets, ICollection<MonitorClientEffect> effects)
    {
        while (_attempts.Count < _options.HuntParallel && Choose(now) is { } candidate)
        {
            candidate.WasTried = true;
            Open(candidate, tickets, effects);
        }
    }

    private void Open(MonitorCandidate candidate, ClientTickets? tickets, ICollection<MonitorClientEffect> effects)
    {
        var connection = ++_lastConnection;
        _attempts.Add(connection, candidate);
        effects.Add(new MonitorClientEffect.Open(connection, candidate.Address, candidate.Method ?? _options.Methods[0], tickets));
    }

    /// <summary>
    /// Chooses the next monitor among those whose retry delay has passed. Monitors that have not been tried come first.
    /// </summary>
    private MonitorCandidate? Choose(TimeSpan now)
    {
        var free = _candidates.Where(candidate => candidate.RetryAt <= now && !_attempts.ContainsValue(candidate)).ToList();
        if (free.Exists(static candidate => !candidate.WasTried))
        {
            free.RemoveAll(static candidate => candidate.WasTried);
        }

        if (free.Count == 0)
        {
            return null;
        }

        var best = free.Min(static candidate => candidate.Priority);
        free.RemoveAll(candidate => candidate.Priority != best);
        var total = (ulong)free.Sum(static candidate => candidate.Weight);
        var pick = Challenge.Create(_random).Value % (total > 0 ? total : (ulong)free.Count);
        if (total == 0)
        {
            return free[(int)pick];
        }

        foreach (var candidate in free)
        {
            if (pick < candidate.Weight)
            {
                return candidate;
            }

            pick -= candidate.Weight;
        }

        return free[^1];
    }

    private TimeSpan NextRetry() =>
        _candidates.Where(candidate => !_attempts.ContainsValue(candidate))
            .Select(static candidate => candidate.RetryAt)
            .DefaultIfEmpty(TimeSpan.MaxValue)
            .Min();

    private AuthMethod? OtherMethod(MonitorCandidate candidate, AuthBadMethod? refusal) =>
        refusal is null || candidate.Method is not null
            ? null
            : _options.Methods.Where(method => method != _options.Methods[0] && refusal.AllowedMethods.Contains((uint)method))
                .Select(static method => (AuthMethod?)method)
                .FirstOrDefault();

    private void CloseAttempts(ICollection<MonitorClientEffect> effects)
    {
        foreach (var connection in _attempts.Keys)
        {
            effects.Add(new MonitorClientEffect.Close(connection));
        }

        _attempts.Clear();
    }
}
