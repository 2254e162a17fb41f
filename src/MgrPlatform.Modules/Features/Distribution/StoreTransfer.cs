using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary><c>module export</c> and <c>module import</c>.</summary>
internal sealed class StoreTransfer(
    HostEnvironment env, ModuleDirectory modules, PackageStore store, InstalledCode installedCode, PackageReplies replies,
    ChangePlanner planner, PackageLocks locks)
{
    /// <param name="copy">A number from <see cref="StoreCopyRecord.InNumberOrder"/>; null for the present data.</param>
    public async Task<CommandResult> ExportAsync(string module, int? copy, CancellationToken cancellationToken)
    {
        RequireName(module);
        var copies = new StoreCopies(env, module);
        if (copy is { } number)
        {
            var all = copies.Record.InNumberOrder();
            var wanted = all.ElementAtOrDefault(number - 1) ?? throw new CommandException(
                Errno.NotFound, $"the cluster keeps {all.Length} copies of the store of {module}; 'ceph module info {module}' lists them");
            return new CommandResult(0, await copies.LoadFileAsync(wanted, cancellationToken), "");
        }

        if (StoreVersionRecord.Records.FindProblem(env.Backend.Store, module) is { } problem)
        {
            throw new CommandException(Errno.Invalid, $"the version of the stored data is unknown, because {problem}");
        }

        // Without the form, an import of this file could misread its values.
        if (JsonFormRecord.Records.FindProblem(env.Backend.Store, module) is { } damage)
        {
            throw new CommandException(
                Errno.Invalid, $"the form of the stored values is unknown, because {damage}; {JsonFormRecord.Remedy}");
        }

        if (TransactionRecord.FindProblem(env.Backend.Store, module) is { } unfinished)
        {
            throw new CommandException(Errno.Invalid, unfinished);
        }

        await planner.RequireWholeDataAsync(module, cancellationToken);
        await installedCode.RecordJsonFormAsync(module, cancellationToken);
        var data = await copies.Store.ReadAsync(cancellationToken);

        // The data of a removed module can be exported, but a mistyped name must not give an empty backup.
        if (data.Values.Count == 0 && modules.Find(module)?.Plugin is null)
        {
            throw new CommandException(Errno.NotFound, $"there is no module '{module}' and no stored data of it; see 'ceph module ls'");
        }

        var stored = new StoredData(env.Backend.Store, module);
        var before = stored.NumberOf(stored.BeforeMigration);
        var advice = before > 0 ? $"; with --copy {before}, the command exports the data from before the migration" : "";
        var warning = data.MigratingFrom is null ? "" : $"warning: the data is partly migrated{advice}";
        return new CommandResult(0, data.ToBytes(), warning);
    }

    /// <param name="requestId">See <see cref="CommandRequest.Id"/>.</param>
    public async Task<PackageOutcome> ImportAsync(
        string module, ReadOnlyMemory<byte> file, string? requestId, bool skipsCopy, ClientWatch client,
        CancellationToken cancellationToken)
    {
        RequireName(module);
        var data = file.IsEmpty
            ? throw new CommandException(Errno.Invalid, "the input is empty; pass the output of 'ceph module export' with -i FILE")
            : StoreExport.Parse(file);

        // A cluster that was restored from a backup gives out the IDs of clients again.
        var request = requestId is null ? null : $"{requestId}-{Convert.ToHexStringLower(SHA256.HashData(file.Span), 0, 8)}";
        var copies = new StoreCopies(env, module);
        var summary = $"{data.Values.Count} key(s) of version {data.StoreVersion} were imported";
        using (await locks.LockAsync(module, client.Token))
        {
            if (request is null || !await WasCommittedAsync(module, request, client.Token))
            {
                // An import takes the place only of a replacement that has failed. One that is in progress must get its copy.
                await planner.WaitAsync(module, static change => change.Data is not null, client.Token);
                await CheckAsync(module, data, copies, skipsCopy, client.Token);
                var uploaded = await copies.UploadAsync(data, "from an imported file", client.Token);
                client.ThrowIfGone();
                using var suspension = await planner.SuspendAsync(module, new ModuleInput.Suspend(), cancellationToken);
                var change = planner.Plan(module, options: null) with { Data = uploaded, SkipsCopy = skipsCopy, Request = request };
                await planner.CommitDataAsync(module, change, cancellationToken);
                modules.Find(module)?.Post(new ModuleInput.Reload()); // A module that has failed on its old data starts at once.
            }
        }

        data = null; // The replacement of a large store needs its memory.
        if (await planner.WaitAsync(module, static change => change.Data is not null, cancellationToken) is { } unfinished)
        {
            return new PackageOutcome($"the import into {module} has begun, and is retried automatically") { Failure = unfinished };
        }

        var reloaded = new PackageOutcome($"{summary}; {module} was reloaded") { ChangesCode = false };
        return env.Backend.EnabledModules.Contains(module) && modules.Find(module)?.Plugin is { } plugin
            ? await replies.ConcludeAsync(reloaded, plugin, false, client, cancellationToken)
            : new PackageOutcome($"{summary} into {module}");
    }

    private static void RequireName(string module)
    {
        if (!ManifestReader.NamePattern().IsMatch(module))
        {
            throw new CommandException(Errno.Invalid, $"'{ModuleText.Printable(module)}' is not a valid module name");
        }
    }

    private static CommandException Refuse(int errno, string reason) => new(errno, $"nothing was imported, because {reason}");

    /// <summary>The change is read first, because its command is recorded with the copies before the change is deleted.</summary>
    private async Task<bool> WasCommittedAsync(string module, string request, CancellationToken cancellationToken)
    {
        var changed = await env.Backend.ReadStoreAsync($"{PendingChange.Records.Prefix}{module}/", cancellationToken);
        var copies = await env.Backend.ReadStoreAsync(StoreCopyRecord.Records.Prefix + module, cancellationToken);
        return PendingChange.Find(changed, module)?.Request == request
            || StoreCopyRecord.Of(copies, module).Imports?.Contains(request) == true;
    }

    /// <summary>Finds all that would stop the import halfway, or leave the module unable to start.</summary>
    private async Task CheckAsync(string module, StoreExport data, StoreCopies copies, bool skipsCopy, CancellationToken cancellationToken)
    {
        if (data.Module != module)
        {
            var other = ModuleText.Printable(data.Module);
            throw Refuse(Errno.Invalid, $"the file has the data of '{other}'; to import it into '{module}', change its field \"module\"");
        }

        // A manager that is still fetching the installed package has the previous one, or none.
        var installed = (await store.ReadAsync(cancellationToken)).Find(module);
        var version = installed?.Current.StoreVersion
            ?? (modules.Find(module)?.Plugin is { Problem: null } plugin ? StoreVersionRecord.VersionOf(plugin) : null);
        if (version < data.StoreVersion)
        {
            throw Refuse(
                Errno.PermissionDenied,
                $"the data has version {data.StoreVersion}, but {module} has store_version {version}; use a later version of the module");
        }

        if (installed?.Watch is not null)
        {
            throw Refuse(Errno.Busy, $"an upgrade of {module} is still being watched; try again later");
        }

        if (!skipsCopy && new StoredData(env.Backend.Store, module).FindSizeProblem(env.Options.MaxStoreCopyBytes) is { } problem)
        {
            throw Refuse(Errno.FileTooBig, $"{problem}; to replace it without a copy, add --no-data-copy");
        }

        if (data.Values.Count > 0 && data.Values.MaxBy(static pair => pair.Value.Length) is var (key, value)
            && !await copies.FitsInOneKeyAsync(value.Length, cancellationToken))
        {
            throw Refuse(
                Errno.FileTooBig,
                $"the value of '{ModuleText.Printable(key)}' has {value.Length} bytes, more than mon_config_key_max_entry_size allows");
        }
    }
}
