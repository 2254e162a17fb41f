using System.Globalization;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// The Paxos state in the store: the committed versions, the promised proposal number and the last accepted value. Unlike Ceph's
/// leader, it writes <c>last_pn</c> and <c>accepted_pn</c> in one transaction.
/// </summary>
internal sealed class PaxosLog(MachineContext context)
{
    private const ulong PnStep = 100; // Larger than any rank, so that two members never choose the same proposal number.

    public ulong First { get; private set; }

    public ulong Last { get; private set; }

    public ulong LastPn { get; private set; }

    public ulong AcceptedPn { get; private set; }

    public PendingValue? Pending { get; private set; }

    /// <summary>Loads the state from the store. Returns false if it is inconsistent.</summary>
    public bool Load()
    {
        First = Read(StoreKeys.FirstCommitted);
        Last = Read(StoreKeys.LastCommitted);
        LastPn = Read(StoreKeys.LastPn);
        AcceptedPn = Read(StoreKeys.AcceptedPn);
        Pending = null;
        if (First > Last || (First == 0 && Last > 0))
        {
            return false;
        }

        if (Blob(Last + 1) is not { } bytes)
        {
            return true;
        }

        if (!context.Codec.TryDecode(bytes, out var transaction))
        {
            return false;
        }

        // Old Ceph stores do not record the pending value's proposal number. An mgrp store always does.
        var pn = Read(StoreKeys.PendingVersion) == Last + 1 ? Read(StoreKeys.PendingPn) : AcceptedPn;
        Pending = new PendingValue(Last + 1, pn, bytes, transaction);
        return true;
    }

    public byte[]? Blob(ulong version) => context.Store.Get(StoreKeys.Paxos, Key(version));

    /// <summary>
    /// Returns the stored values in this inclusive range of versions. Skips trimmed versions and stops at the first missing one.
    /// </summary>
    public Dictionary<ulong, byte[]> Values(ulong from, ulong to)
    {
        Dictionary<ulong, byte[]> values = [];
        for (var version = Math.Max(from, First); version > 0 && version <= to && Blob(version) is { } bytes; version++)
        {
            values.Add(version, bytes);
        }

        return values;
    }

    /// <summary>
    /// Chooses a proposal number above all that this member has promised and above <paramref name="floor"/>, and stores it as a
    /// promise. Calls <paramref name="then"/> once it is on disk.
    /// </summary>
    public void ChoosePn(ulong floor, Action then)
    {
        var highest = Math.Max(Math.Max(LastPn, AcceptedPn), floor);
        var nextMultiple = ((highest / PnStep) + 1) * PnStep;
        LastPn = nextMultiple + (ulong)context.Rank;
        AcceptedPn = LastPn;
        context.WriteDurably(
            new StoreTransactionBuilder()
                .Put(StoreKeys.Paxos, StoreKeys.LastPn, context.EncodeNumber(LastPn))
                .Put(StoreKeys.Paxos, StoreKeys.AcceptedPn, context.EncodeNumber(AcceptedPn))
                .Build(),
            IfPnUnchanged(then));
    }

    /// <summary>Stores a promise for a leader's proposal number, and calls <paramref name="then"/> once it is on disk.</summary>
    public void Promise(ulong pn, Action then)
    {
        AcceptedPn = pn;
        context.WriteDurably(
            new StoreTransactionBuilder().Put(StoreKeys.Paxos, StoreKeys.AcceptedPn, context.EncodeNumber(pn)).Build(),
            IfPnUnchanged(then));
    }

    /// <summary>
    /// Stores the value of the next version under the promised proposal number, and calls <paramref name="then"/> once it is on
    /// disk.
    /// </summary>
    public void Accept(byte[] bytes, StoreTransaction transaction, Action then)
    {
        Pending = new PendingValue(Last + 1, AcceptedPn, bytes, transaction);
        context.WriteDurably(
            new StoreTransactionBuilder()
                .Put(StoreKeys.Paxos, Key(Last + 1), bytes)
                .Put(StoreKeys.Paxos, StoreKeys.PendingVersion, context.EncodeNumber(Last + 1))
                .Put(StoreKeys.Paxos, StoreKeys.PendingPn, context.EncodeNumber(AcceptedPn))
                .Build(),
            IfPnUnchanged(then));
    }

    /// <summary>
    /// Applies the pending value and returns the effect that notifies the services. The write need not be durable: a majority has
    /// the accepted value on disk, so recovery commits it again after a crash.
    /// </summary>
    public QuorumEffect.Committed CommitPending()
    {
        var pending = Pending ?? throw new InvalidOperationException("nothing is pending");
        var write = NewCommit();
        write.Put(StoreKeys.Paxos, StoreKeys.LastCommitted, context.EncodeNumber(pending.Version)).Append(pending.Transaction);
        context.Write(write.Build());
        Advance(pending.Version);
        return new QuorumEffect.Committed(pending.Version, pending.Transaction);
    }

    /// <summary>
    /// Applies, in one transaction, the versions committed by another member that directly continue the local log. Returns null and
    /// stores nothing if one of them cannot be decoded.
    /// </summary>
    public List<QuorumEffect.Committed>? StoreState(IReadOnlyDictionary<ulong, byte[]> values, ulong upTo)
    {
        List<QuorumEffect.Committed> committed = [];
        var write = NewCommit();
        var version = Last;
        while (version < upTo && values.TryGetValue(version + 1, out var bytes))
        {
            version++;
            var known =
                Pending is { } pending && pending.Version == version && pending.Bytes.AsSpan().SequenceEqual(bytes) ? pending : null;
            var transaction = known?.Transaction;
            if (transaction is null)
            {
                if (!context.Codec.TryDecode(bytes, out var decoded))
                {
                    return null;
                }

                transaction = decoded;
                write.Put(StoreKeys.Paxos, Key(version), bytes);
            }

            write.Append(transaction);
            committed.Add(new QuorumEffect.Committed(version, transaction));
        }

        if (committed.Count > 0)
        {
            write.Put(StoreKeys.Paxos, StoreKeys.LastCommitted, context.EncodeNumber(version));
            context.Write(write.Build());
            Advance(version);
        }

        return committed;
    }

    /// <summary>If a trim is due, appends the removal of the oldest Paxos versions to the value.</summary>
    public void AppendTrim(StoreTransactionBuilder value)
    {
        var options = context.Options;
        if (First == 0 || Last - First <= options.PaxosMin + options.PaxosTrimMin)
        {
            return;
        }

        var end = Math.Min(Last - options.PaxosMin, First + options.PaxosTrimMax);
        for (var version = First; version < end; version++)
        {
            value.Erase(StoreKeys.Paxos, Key(version));
        }

        value.Put(StoreKeys.Paxos, StoreKeys.FirstCommitted, context.EncodeNumber(end));
    }

    public static string Key(ulong version) => version.ToString(CultureInfo.InvariantCulture);

    public PaxosMessage Message(uint epoch, PaxosOperation operation) => new()
    {
        Epoch = epoch,
        Operation = operation,
        FirstCommitted = First,
        LastCommitted = Last,
        Pn = AcceptedPn,
        PnFrom = (ulong)context.Rank,
        Sent = context.Now,
    };

    /// <summary>
    /// Wraps a callback so that it runs only if the promised proposal number is still the current one. Otherwise a deferred reply
    /// would carry a newer number that may not be on disk yet. The newer request gets its own reply.
    /// </summary>
    public Action IfPnUnchanged(Action then)
    {
        var pn = AcceptedPn;
        return () =>
        {
            if (pn == AcceptedPn)
            {
                then();
            }
        };
    }

    private void Advance(ulong version)
    {
        Last = version;
        First = Read(StoreKeys.FirstCommitted);
        if (Pending is { } pending && pending.Version <= version)
        {
            Pending = null;
        }
    }

    /// <summary>
    /// Starts a commit transaction. The first commit sets <c>first_committed</c> itself, so that the store stays consistent even if
    /// a faulty leader omits it from the value.
    /// </summary>
    private StoreTransactionBuilder NewCommit() =>
        Last == 0
            ? new StoreTransactionBuilder().Put(StoreKeys.Paxos, StoreKeys.FirstCommitted, context.EncodeNumber(1))
            : new StoreTransactionBuilder();

    private ulong Read(string key) => context.Store.GetNumber(StoreKeys.Paxos, key);
}
