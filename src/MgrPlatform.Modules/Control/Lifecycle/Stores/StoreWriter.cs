using System.Collections.Concurrent;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;
using Writes = System.Collections.Generic.Dictionary<string, string?>;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// Makes the writes of modules to their stores. A module's writes start in the order of the calls, and none starts while a
/// <see cref="TransactionRecord"/> is unfinished, because finishing that would overwrite it. Thread-safe.
/// </summary>
/// <remarks>No operation can be cancelled, because the next one must know when it is over.</remarks>
internal sealed class StoreWriter(HostEnvironment env)
{
    private const int DefaultValueBytes = 64 * 1024; // Ceph's default of mon_config_key_max_entry_size.
    private const int MinPieceBytes = 1024;
    private const int WritesAtOnce = 128;

    private readonly ConcurrentDictionary<string, Queue> _queues = new(StringComparer.Ordinal);

    /// <summary>A write outside a transaction. Several of these run at once.</summary>
    public async Task WriteAsync(string module, string key, string? value)
    {
        var write = Task.CompletedTask;
        await InTurnAsync(module, async queue =>
        {
            if (queue.HasFailed || HasRecord(module))
            {
                await FinishAsync(module, queue);
            }

            write = SetAsync(StoreKey.Of(module, key), value);
        });
        await write;
    }

    /// <summary>Completes when every earlier transaction, also that of an earlier manager, is in the module's keys or is lost.</summary>
    public Task SettleAsync(string module) => InTurnAsync(module, queue => SettleAsync(module, queue));

    /// <summary>Stores all writes or none. After an error, they may all be stored yet.</summary>
    public Task CommitAsync(string module, Writes writes) => InTurnAsync(module, async queue =>
    {
        await SettleAsync(module, queue);
        queue.HasFailed = true;
        if (writes.Count == 1)
        {
            await ApplyAsync(module, writes);
        }
        else
        {
            var id = RecordId.Create(env.Time);
            var name = $"{module}/{TransactionRecord.NamePrefix}{id}";
            await StoreRecordAsync(name, writes);
            try
            {
                await ApplyAsync(module, writes);
                await RemoveAsync(module, [name]);
            }
            catch (ModuleCallException error)
            {
                throw new ModuleCallException(
                    -Errno.InputOutput, $"the transaction is committed, but the manager has yet to finish storing it: {error.Message}");
            }
        }

        queue.HasFailed = false;
    });

    /// <summary>Drops an unfinished transaction. The caller has marked the data as half replaced.</summary>
    public Task DiscardAsync(string module) =>
        InTurnAsync(module, _ => RemoveAsync(module, TransactionRecord.Records.NamesOf(env.Backend.Store, module)));

    /// <summary>Whether something is being stored for the module that its next write must wait for.</summary>
    public bool IsBusy(string module) => _queues.GetValueOrDefault(module)?.Last.IsCompleted == false;

    public static int SizeOf(string? value) => value is null ? 0 : Encoding.UTF8.GetByteCount(value);

    private bool HasRecord(string module) => TransactionRecord.Records.NamesOf(env.Backend.Store, module).Any();

    private async Task InTurnAsync(string module, Func<Queue, Task> work)
    {
        var queue = _queues.GetOrAdd(module, static _ => new Queue());
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await queue.Append(done.Task);
            await work(queue);
        }
        finally
        {
            done.SetResult();
        }
    }

    private Task SettleAsync(string module, Queue queue)
    {
        var hasLeftovers = HasRecord(module) || TransactionRecord.PieceRecords.NamesOf(env.Backend.Store, module).Any();
        return queue is { HasRead: true, HasFailed: false } && !hasLeftovers ? Task.CompletedTask : FinishAsync(module, queue);
    }

    /// <summary>Asks the monitors, because this manager's copy can lack a record, or have one that is finished.</summary>
    private async Task FinishAsync(string module, Queue queue)
    {
        var stored = await env.Backend.ReadStoreAsync($"{TransactionRecord.Records.Prefix}{module}/", CancellationToken.None);
        var names = TransactionRecord.Records.NamesOf(stored, module).ToList();
        if (names.Count > 0)
        {
            var pieces = await env.Backend.ReadStoreAsync($"{TransactionRecord.PieceRecords.Prefix}{module}/", CancellationToken.None);
            stored = KeySnapshot.Of(stored.Concat(pieces));
            if (TransactionRecord.FindProblem(stored, module) is { } problem)
            {
                throw new ModuleCallException(-Errno.InputOutput, problem);
            }

            await ApplyAsync(module, TransactionRecord.FindWrites(stored, module)!);
        }

        await RemoveAsync(module, names);
        (queue.HasRead, queue.HasFailed) = (true, false);
    }

    /// <summary>
    /// The write of the record commits the transaction, so the monitors must be known to accept each of its values. Their limit is their
    /// own option. They have proved that by storing a record or a piece that is at least as long as the longest value.
    /// </summary>
    private async Task StoreRecordAsync(string name, Writes writes)
    {
        var text = TransactionRecord.Records.Encode(new TransactionRecord(TransactionRecord.CurrentFormat, writes));
        var shortest = Math.Max(writes.Values.Max(SizeOf), MinPieceBytes);
        for (var size = Math.Max(shortest, DefaultValueBytes); ; size = Math.Max(shortest, size / 2))
        {
            try
            {
                await SetAsync(TransactionRecord.Records.Prefix + name, SizeOf(text) <= size ? text : await StorePiecesAsync(size));
                return;
            }
            catch (ModuleCallException error) when (error.Errno == -Errno.FileTooBig && size > shortest)
            {
                // The operator has lowered the limit.
            }
        }

        async Task<string> StorePiecesAsync(int size)
        {
            var json = Encoding.UTF8.GetBytes(text);
            var pieces = Convert.ToBase64String(json).Chunk(size).Select(static piece => new string(piece)).ToList();
            var prefix = $"{TransactionRecord.PieceRecords.Prefix}{name}/";
            await SetAllAsync(pieces.Select((piece, number) => ($"{prefix}{number}", (string?)piece)));
            return TransactionRecord.Records.Encode(
                new TransactionRecord(TransactionRecord.CurrentFormat, null, pieces.Count, TransactionRecord.ChecksumOf(json)));
        }
    }

    private Task ApplyAsync(string module, Writes writes) =>
        SetAllAsync(writes.Select(write => (StoreKey.Of(module, write.Key), write.Value)));

    /// <summary>Removes these records, and then all pieces of the module, also those of a transaction that was never committed.</summary>
    private async Task RemoveAsync(string module, IEnumerable<string> names)
    {
        await SetAllAsync(names.Select(static name => (TransactionRecord.Records.Prefix + name, (string?)null)));
        var pieces = TransactionRecord.PieceRecords.NamesOf(env.Backend.Store, module);
        await SetAllAsync(pieces.Select(static name => (TransactionRecord.PieceRecords.Prefix + name, (string?)null)));
    }

    /// <summary>mgrp's monitors and a sidecar commit the writes that arrive together at once.</summary>
    private async Task SetAllAsync(IEnumerable<(string Key, string? Value)> writes)
    {
        foreach (var batch in writes.Chunk(WritesAtOnce))
        {
            await Task.WhenAll(batch.Select(write => SetAsync(write.Key, write.Value)));
        }
    }

    private Task SetAsync(string key, string? value) => env.Backend.SetStoreAsync(key, value, CancellationToken.None);

    /// <summary>One module's operations. The connection's limit on requests bounds it. Only the operation in turn uses the flags.</summary>
    private sealed class Queue
    {
        private Task _last = Task.CompletedTask;

        public Task Last => Volatile.Read(ref _last);

        /// <summary>This manager has asked the monitors for the module's records.</summary>
        public bool HasRead { get; set; }

        /// <summary>The last transaction has failed, so the monitors may have more of it than this manager knows.</summary>
        public bool HasFailed { get; set; }

        /// <returns>The operation before this one.</returns>
        public Task Append(Task operation) => Interlocked.Exchange(ref _last, operation);
    }
}
