using MgrPlatform.Commands;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Distribution;

/// <summary><c>module export</c> and <c>module import</c>.</summary>
internal sealed class StoreTransfer(
    HostEnvironment env, ModuleDirectory modules, PackageStore store, PackageChanges changes, ChangePlanner planner)
{
    /// <param name="copy">The number of a copy, from 1 for the newest; null for the present data.</param>
    public async Task<CommandResult> ExportAsync(string module, int? copy, CancellationToken cancellationToken)
    {
        RequireName(module);
        var copies = new StoreCopies(env, module);
        if (copy is { } number)
        {
            var all = copies.Record.Copies;
            var wanted = all.ElementAtOrDefault(number - 1) ?? throw new CommandException(
                Errno.NotFound, $"the cluster keeps {all.Length} copies of the store of {module}; 'ceph module info {module}' lists them");
            return new CommandResult(0, (await copies.LoadAsync(wanted, cancellationToken)).ToBytes(), "");
        }

        if (StoreVersionRecord.Records.FindProblem(env.Backend.Store, module) is { } problem)
        {
            throw new CommandException(Errno.Invalid, $"the version of the stored data is unknown, because {problem}");
        }

        await planner.RequireWholeDataAsync(module, cancellationToken);
        var data = await copies.Store.ReadAsync(cancellationToken);

        // The data of a removed module can be exported, but a mistyped name must not give an empty backup.
        if (data.Values.Count == 0 && modules.Find(module)?.Plugin is null)
        {
            throw new CommandException(Errno.NotFound, $"there is no module '{module}' and no stored data of it; see 'ceph module ls'");
        }

        var before = copies.NumberOf(copies.BeforeMigration);
        var advice = before > 0 ? $"; with --copy {before}, the command exports the data from before the migration" : "";
        var warning = data.MigratingFrom is null ? "" : $"warning: the data is partly migrated{advice}";
        return new CommandResult(0, data.ToBytes(), warning);
    }

    public async Task<PackageOutcome> ImportAsync(
        string module, ReadOnlyMemory<byte> file, bool skipsCopy, ClientWatch client, CancellationToken cancellationToken)
    {
        RequireName(module);
        var data = file.IsEmpty
            ? throw new CommandException(Errno.Invalid, "pass the output of 'ceph module export' with -i FILE")
            : StoreExport.Parse(file);
        var copies = new StoreCopies(env, module);
        using (await changes.Locks.LockAsync(module, client.Token))
        {
            await CheckAsync(module, data, copies, skipsCopy, client.Token);
            var uploaded = await copies.UploadAsync(data, "from an imported file", client.Token);
            client.ThrowIfGone();
            await planner.ImportAsync(module, new PackageExtras(Data: uploaded, SkipsCopy: skipsCopy), cancellationToken);

            // A module that failed on its old data starts at once, and one that runs is stopped.
            if (modules.Find(module) is { Snapshot.Role: ModuleRole.Active } agent)
            {
                agent.Post(new ModuleInput.Reload());
            }
        }

        var summary = $"{data.Values.Count} key(s) of version {data.StoreVersion} were imported";
        if (await planner.WaitAsync(module, static change => change.Data is not null, cancellationToken) is { } unfinished)
        {
            return new PackageOutcome($"the import into {module} has begun, and is retried automatically") { Failure = unfinished };
        }

        return env.Backend.EnabledModules.Contains(module) && modules.Find(module)?.Plugin is { } plugin
            ? await changes.ConcludeAsync(new PackageOutcome($"{summary}; {module} was reloaded"), plugin, false, client, cancellationToken)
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

    /// <summary>Finds all that would stop the import halfway, or leave the module unable to start.</summary>
    private async Task CheckAsync(string module, StoreExport data, StoreCopies copies, bool skipsCopy, CancellationToken cancellationToken)
    {
        if (data.Module != module)
        {
            var other = ModuleText.Printable(data.Module);
            throw Refuse(Errno.Invalid, $"the file has the data of '{other}'; to import it into '{module}', change its field \"module\"");
        }

        if (modules.Find(module)?.Plugin is { Problem: null } plugin && StoreVersionRecord.VersionOf(plugin) is var version
            && version < data.StoreVersion)
        {
            throw Refuse(
                Errno.PermissionDenied,
                $"the data has version {data.StoreVersion}, but {module} has store_version {version}; use a later version of the module");
        }

        if ((await store.ReadAsync(cancellationToken)).Find(module)?.Watch is not null)
        {
            throw Refuse(Errno.Busy, $"an upgrade of {module} is still being watched; try again later");
        }

        if (!skipsCopy && copies.FindSizeProblem() is { } problem)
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
