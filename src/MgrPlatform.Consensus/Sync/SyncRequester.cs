using System.Globalization;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Sync;

/// <summary>
/// Copies another member's store. A recent sync fetches only the missing versions. A full sync clears and refills the local store,
/// which is invalid while the sync flag is set; after a crash the sync restarts. The Paxos promises, <c>last_pn</c> and
/// <c>accepted_pn</c>, are preserved when the store is cleared.
/// </summary>
internal sealed class SyncRequester(MachineContext context, PaxosLog log, QuorumMachine machine)
{
    // A provider usually refuses only until it gets its next lease, so the first retries are quick.
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(10);

    private TimeSpan _backoff = FirstBackoff;
    private string _provider = "";
    private bool _isFull;
    private bool _isStoreTrusted;
    private ulong _cookie;
    private ulong _start;
    private TimeSpan? _forcedUntil;

    public bool IsActive => _provider.Length > 0;

    /// <summary>Whether a full sync is unfinished or pending. The store's content is then invalid.</summary>
    public bool IsInFullSync =>
        context.Store.Get(StoreKeys.MonSync, StoreKeys.InSync) is not null
            || context.Store.Get(StoreKeys.MonSync, StoreKeys.ForceSync) is not null;

    /// <summary>A member whose last version is below this must not be used as a sync source.</summary>
    public ulong Floor => context.Store.GetNumber(StoreKeys.MonSync, StoreKeys.LastCommittedFloor);

    public bool IsForced => context.Now < _forcedUntil;

    /// <summary>After a refusal, no sync starts before this time.</summary>
    public TimeSpan RetryAt { get; private set; }

    /// <summary>Whether this is the first round of probes after a refusal.</summary>
    public bool IsRetrying => RetryAt > TimeSpan.Zero && context.Now < RetryAt + context.Options.ProbeTimeout;

    public bool IsProvider(string address) => IsActive && _provider == address;

    /// <summary>
    /// Requests a full sync. If the other members form no quorum within the sync timeout, they need this member, so it rejoins with
    /// its existing store.
    /// </summary>
    public void Force()
    {
        _forcedUntil = context.Now + (context.Options.SyncTimeout * context.Peers.TimeoutFactor);
        context.RequestTransition(Transition.Bootstrap, "a full sync was requested");
    }

    /// <param name="known">The last version to report to the provider, or 0 if this member may have lost its store.</param>
    public void Start(string provider, bool isFull, ulong known)
    {
        _provider = provider;
        _isFull = isFull;
        _isStoreTrusted = known > 0;
        _cookie = 0;
        context.Pass(Failpoint.SyncRequester1Start);
        context.SendTo(provider, new SyncMessage
        {
            Operation = isFull ? SyncOperation.GetCookieFull : SyncOperation.GetCookieRecent,
            LastCommitted = known,
        });
        context.SetPeerTimeout(QuorumTimer.Sync, context.Options.SyncTimeout);
        context.Pass(Failpoint.SyncRequester2CookieAsked);
    }

    public void Abort()
    {
        _provider = "";
        context.CancelTimer(QuorumTimer.Sync);
    }

    public void OnMessage(SyncMessage message)
    {
        switch (message.Operation)
        {
            case SyncOperation.Cookie when _cookie == 0:
                OnCookie(message);
                break;
            case SyncOperation.Chunk or SyncOperation.LastChunk when _cookie != 0 && message.Cookie == _cookie:
                OnChunk(message);
                break;
            case SyncOperation.NoCookie:
                BackOff("the sync provider refused the request");
                break;
            case SyncOperation.Cookie or SyncOperation.Chunk or SyncOperation.LastChunk:
                context.Drop(DropReason.WrongRole);
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    /// <summary>Clears the partial copy that a crash during a full sync left behind.</summary>
    public void ClearPartialCopy() => Clear();

    private void OnCookie(SyncMessage message)
    {
        context.Pass(Failpoint.SyncRequester3CookieGot);
        if (message.Cookie == 0 || message.LastCommitted < Floor)
        {
            BackOff("the sync provider is older than this monitor's previous store");
            return;
        }

        _backoff = FirstBackoff;
        _cookie = message.Cookie;
        _start = message.LastCommitted;
        if (_isFull)
        {
            _forcedUntil = null;
            WriteSyncFlag();
            Clear();
        }

        RequestChunk(new SyncMessage { Operation = SyncOperation.Chunk });
    }

    private void BackOff(string reason)
    {
        RetryAt = context.Now + _backoff;
        _backoff = 2 * _backoff < context.Options.ProbeTimeout ? 2 * _backoff : context.Options.ProbeTimeout;
        context.RequestTransition(Transition.Bootstrap, reason);
    }

    private void WriteSyncFlag()
    {
        context.Write(new StoreTransactionBuilder()
            .Put(StoreKeys.MonSync, StoreKeys.LatestMonMap, context.Map.Encoded)
            .Put(StoreKeys.MonSync, StoreKeys.InSync, context.EncodeNumber(1))
            .Put(StoreKeys.MonSync, StoreKeys.LastCommittedFloor, context.EncodeNumber(NextFloor()))
            .Build());
        context.Pass(Failpoint.SyncRequester4Flagged);
        context.Emit(new QuorumEffect.Cleared());
    }

    /// <summary>
    /// If this provider fails, the next one must have committed every value that this member accepted and is about to discard. A higher
    /// floor could exclude all running members, and a majority would then form no quorum.
    /// </summary>
    private ulong NextFloor()
    {
        var highestKnown = Math.Max(Floor, log.Last);
        if (!_isStoreTrusted || (IsInFullSync && highestKnown == 0))
        {
            return Math.Max(highestKnown, _start); // It is unknown what this member accepted.
        }

        var highestAccepted = Math.Min(log.Last + 1, _start);
        return Math.Max(highestKnown, highestAccepted);
    }

    private void Clear()
    {
        var clear = new StoreTransactionBuilder();
        foreach (var prefix in context.Options.SyncPrefixes)
        {
            clear.EraseRange(prefix, "", "");
        }

        clear.EraseRange(StoreKeys.Paxos, "", "");
        if (log.LastPn > 0)
        {
            clear.Put(StoreKeys.Paxos, StoreKeys.LastPn, context.EncodeNumber(log.LastPn));
        }

        if (log.AcceptedPn > 0)
        {
            clear.Put(StoreKeys.Paxos, StoreKeys.AcceptedPn, context.EncodeNumber(log.AcceptedPn));
        }

        context.Write(clear.Build());
        log.Load();
        context.Pass(Failpoint.SyncRequester5Cleared);
    }

    private void OnChunk(SyncMessage message)
    {
        context.Pass(Failpoint.SyncRequester6ChunkGot);
        if (!context.Codec.TryDecode(message.Chunk, out var chunk) || !chunk.Operations.All(IsAllowed))
        {
            context.Drop(DropReason.Malformed);
            context.RequestTransition(Transition.Bootstrap, "cannot decode a sync chunk");
            return;
        }

        var isLast = message.Operation == SyncOperation.LastChunk;
        if (_isFull)
        {
            context.WriteDurably(chunk, () => Continue(isLast, message));
            return;
        }

        Dictionary<ulong, byte[]> values = [];
        foreach (var operation in chunk.Operations.Where(static operation =>
            operation.Prefix == StoreKeys.Paxos && IsVersion(operation.Key)))
        {
            values[ulong.Parse(operation.Key, CultureInfo.InvariantCulture)] = operation.Value;
        }

        if (log.StoreState(values, message.LastCommitted) is not { } committed)
        {
            context.Drop(DropReason.Malformed);
            context.RequestTransition(Transition.Bootstrap, "cannot decode a synced version");
            return;
        }

        foreach (var version in committed)
        {
            context.Emit(version);
        }

        Continue(isLast, message);
    }

    private void Continue(bool isLast, SyncMessage chunk)
    {
        context.Pass(Failpoint.SyncRequester7ChunkApplied);
        if (!isLast)
        {
            RequestChunk(chunk);
            return;
        }

        context.Pass(Failpoint.SyncRequester8LastGot);
        if (_isFull)
        {
            FinishFull(chunk.LastCommitted);
        }
        else
        {
            context.Pass(Failpoint.SyncRequester10Done);
            context.RequestTransition(Transition.Bootstrap, "the sync is complete");
        }
    }

    /// <summary>
    /// Applies the versions that were committed during the copy, which makes the store consistent, and then clears the sync flag.
    /// </summary>
    private void FinishFull(ulong last)
    {
        var versions = new StoreTransactionBuilder();
        for (var version = _start + 1; version <= last; version++)
        {
            if (log.Blob(version) is not { } bytes || !context.Codec.TryDecode(bytes, out var transaction))
            {
                context.RequestTransition(Transition.Bootstrap, "the sync is missing version " + PaxosLog.Key(version));
                return;
            }

            versions.Append(transaction);
        }

        versions.Put(StoreKeys.Paxos, StoreKeys.LastCommitted, context.EncodeNumber(last));
        context.Write(versions.Build());
        context.Pass(Failpoint.SyncRequester9VersionsApplied);
        context.WriteDurably(
            new StoreTransactionBuilder()
                .Erase(StoreKeys.MonSync, StoreKeys.InSync)
                .Erase(StoreKeys.MonSync, StoreKeys.ForceSync)
                .Erase(StoreKeys.MonSync, StoreKeys.LastCommittedFloor)
                .Put(StoreKeys.Monitor, StoreKeys.CaughtUp, context.EncodeNumber(1))
                .Build(),
            () =>
            {
                context.Pass(Failpoint.SyncRequester10Done);
                if (!log.Load())
                {
                    machine.Exit(ExitReason.StoreFailed, "the synced store is inconsistent");
                    return;
                }

                context.Emit(new QuorumEffect.Reloaded(log.Last));
                context.RequestTransition(Transition.Bootstrap, "the sync is complete");
            });
    }

    /// <summary>Requests the next chunk, and reports the position at which the previous one ended.</summary>
    private void RequestChunk(SyncMessage before)
    {
        context.SetPeerTimeout(QuorumTimer.Sync, context.Options.SyncTimeout);
        context.SendTo(_provider, before with { Operation = SyncOperation.GetChunk, Cookie = _cookie, Chunk = [] });
    }

    private bool IsAllowed(StoreOperation operation) =>
        operation.Kind == StoreOperationKind.Put
        && (context.Options.SyncPrefixes.Contains(operation.Prefix)
            || (operation.Prefix == StoreKeys.Paxos && (operation.Key == StoreKeys.FirstCommitted || IsVersion(operation.Key))));

    private static bool IsVersion(string key) => ulong.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out _);
}
