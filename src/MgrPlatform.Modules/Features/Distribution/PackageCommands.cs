using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Sandbox;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary><c>module install|upgrade|rollback|remove|search|index|trust|export|import</c>. Changes are written to the audit log.</summary>
internal sealed class PackageCommands(
    HostEnvironment env, PackageOptions options, ModuleDirectory modules, PackageStore store, PackageMirror mirror,
    PackageInstaller installer, PackageRollback rollback, StoreTransfer transfer, PackageLocks locks) : IHostFeature
{
    private static readonly TimeSpan SlotTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromMinutes(20);

    // A parsed index takes tens of MiB. Searching needs only read access, so it must not use up the slots of administrators.
    private readonly Gate _searches = new(2, SlotTimeout, "too many searches are running; try again later");
    private readonly Gate _indexReads = new(4, SlotTimeout, "too many commands are reading an index; try again later");

    public void Register(FeatureRegistry registry)
    {
        foreach (var word in (string[])["install", "upgrade", "rollback", "remove", "search", "index", "trust", "export", "import"])
        {
            registry.AddCommands($"module {word}", ExecuteAsync);
        }
    }

    /// <summary>A module may be allowed to roll back or reload, but not to restore access that was taken away, or to risk data.</summary>
    public static bool AdminFlag(CommandRequest request, string name)
    {
        var upgrade = new CommandPermission("", "module upgrade", ImmutableDictionary<string, string>.Empty, CommandPermission.Everything);
        var needsLess = request.Prefix is "module rollback" or "module reload";
        if (Flag(request, name) && needsLess && !request.Caller.IsAllowed(upgrade))
        {
            throw new CommandException(
                Errno.AccessDenied,
                $"{request.Caller.Entity} may not use --{name.Replace('_', '-')}; run the command with the ceph CLI and mgr 'allow *'");
        }

        return Flag(request, name);
    }

    /// <summary>A command that fails may have made copies too, so the note is added to every reply.</summary>
    private async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var before = StoreCopyRecord.Records.List(env.Backend.Store).ToList();
        var named = Text(request, "module")?.Split('@')[0];
        var result = await RunAsync(request, cancellationToken);
        var evictions =
            from old in before
            where old.Name == named || (named is null && request.Prefix is "module install" or "module upgrade")
            let now = StoreCopyRecord.Records.Find(env.Backend.Store, old.Name).Value
            from copy in now is null ? [] : old.Record.FindEvicted(now)
            select $"note: {old.Name}: {StoreCopies.DescribeEviction(copy)}";
        return result with { Status = PackageOutcome.Lines([result.Status, .. evictions]) };
    }

    private async Task<CommandResult> RunAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(OperationTimeout);
        await using var client = new ClientWatch(request, env.Time, limit.Token);
        try
        {
            return request.Prefix switch
            {
                "module search" => await SearchAsync(request, client.Token),
                "module trust ls" => ListTrust(request, await store.ReadAsync(client.Token)),
                "module export" => await ExportAsync(request, client.Token),
                "module rollback" when Flag(request, "dry_run") => await PreviewRollbackAsync(request, client.Token),
                _ when Flag(request, "dry_run") => await PreviewAsync(request, client.Token),
                _ => await ChangeAndAuditAsync(request, client, limit.Token),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return client.Token.IsCancellationRequested && !limit.IsCancellationRequested
                ? CommandResult.Failure(Errno.Canceled, "the command was cancelled because its client disconnected")
                : CommandResult.Failure(
                    Errno.TimedOut, $"timed out after {OperationTimeout.TotalMinutes} minutes; it is safe to run it again");
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or IOException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested(); // The next active manager then handles the command.
            var errno = (error as CommandException)?.Errno ?? Errno.InputOutput;
            return CommandResult.Failure(errno, ControlCharacters.ReplaceKeepingLines(error.Message));
        }
    }

    private static string? Text(CommandRequest request, string name) => request.Command[name]?.GetValue<string>();

    private static bool Flag(CommandRequest request, string name) => request.Command[name]?.GetValue<bool>() == true;

    private static DataPolicy ReadDataPolicy(CommandRequest request) =>
        new(DataPolicy.Kind.Command, AdminFlag(request, "force"), AdminFlag(request, "restore_data"), AdminFlag(request, "no_data_copy"));

    private static CommandResult ListTrust(CommandRequest request, PackageRecords records)
    {
        // 'mgrp module show' verifies signatures with the keys, which are too long for a table.
        string[] columns = CommandOutput.WantsJson(request) ? ["name", "fingerprint", "public_key"] : ["name", "fingerprint"];
        var rows =
            from trusted in records.TrustedKeys
            let cells = new[] { trusted.Name, PackageSignature.Fingerprint(trusted.Key), Convert.ToBase64String(trusted.Key) }
            select cells[..columns.Length];
        var status = Policy(records.ExpectsSignature) + (records.RequiresSandbox ? $"; {SandboxRule(isRequired: true)}" : "");
        return CommandOutput.Rows(request, columns, rows) with { Status = status };
    }

    private static string Policy(bool isRequired) => $"packages without a signature are {(isRequired ? "refused" : "accepted")}";

    private static string SandboxRule(bool isRequired) => $"packages without a sandbox are {(isRequired ? "refused" : "accepted")}";

    private static async Task<PackageIndex> ReadIndexAsync(Uri place, CancellationToken cancellationToken)
    {
        if (place.IsFile && Directory.Exists(place.LocalPath))
        {
            var directory = PackageLocation.Show(place);
            throw new CommandException(
                Errno.NotFound, $"{directory} is a directory; specify the index file, such as {Path.Combine(directory, "index.json")}");
        }

        using var file = new MemoryStream();
        await PackageLocation.CopyAsync(place, file, PackageIndex.MaxBytes, cancellationToken);
        return PackageIndex.Parse(file.ToArray());
    }

    /// <summary>It has more than the command's ID, because another cluster that gets these records gives out the same IDs.</summary>
    private string? KeyOf(CommandRequest request)
    {
        var text = $"{env.Backend.Identity.Fsid} {request.Id} {request.Prefix} {request.Input.Length}";
        return request.Id is null ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
    }

    private async Task<CommandResult> ChangeAndAuditAsync(CommandRequest request, ClientWatch client, CancellationToken cancellationToken)
    {
        using var held = mirror.Hold();
        var outcome = request.Prefix switch
        {
            "module install" or "module upgrade" =>
                await installer.InstallAsync(await ReadInstallRequestAsync(request, client.Token), client, cancellationToken),
            "module rollback" => await rollback.RollBackAsync(
                Text(request, "module")!, Text(request, "from"), AdminFlag(request, "grant"), ReadDataPolicy(request), KeyOf(request),
                client, cancellationToken),
            "module import" => await transfer.ImportAsync(
                Text(request, "module")!, request.Input, request.Id, Flag(request, "no_data_copy"), client, cancellationToken),
            "module remove" => await RemoveAsync(request, client, cancellationToken),
            "module index set" => new(await SetIndexAsync(PackageLocation.Parse(Text(request, "location")!), client, cancellationToken)),
            "module index rm" => new(await RemoveIndexAsync(cancellationToken)),
            _ => new PackageOutcome(await ChangeTrustAsync(request, client, cancellationToken)),
        };
        var line = $"{request.Caller.Name}, {request.Prefix}: {outcome.ToAuditLine()}";
        env.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", line));
        return outcome.Failure is { } failure
            ? CommandResult.Failure(Errno.Invalid, $"{failure}\n{outcome.ToText().TrimEnd()}")
            : CommandResult.Success(outcome.ToText(), outcome.Note);
    }

    private async Task<CommandResult> ExportAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var held = mirror.Hold(); // The export may fetch the module's package, to learn the form of its values.
        return await transfer.ExportAsync(Text(request, "module")!, (int?)request.Command["copy"]?.GetValue<long>(), cancellationToken);
    }

    private async Task<PackageOutcome> RemoveAsync(CommandRequest request, ClientWatch client, CancellationToken cancellationToken)
    {
        var (module, isForced) = (Text(request, "module")!, AdminFlag(request, "force"));
        var outcome = new PackageOutcome(await installer.RemoveAsync(module, isForced, KeyOf(request), client, cancellationToken));

        // A plugin directory of the same name takes the package's place.
        return modules.Find(module)?.Plugin is null && modules.WarnOfDependents(module, env.Backend.EnabledModules) is { } warning
            ? outcome with { Warnings = [warning] }
            : outcome;
    }

    private async Task<CommandResult> PreviewAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var held = mirror.Hold();
        var install = await ReadInstallRequestAsync(request, cancellationToken);
        var preview = await installer.PreviewAsync(install, cancellationToken);
        if (preview.Review.Refusal is { } refusal)
        {
            // Ceph's CLI does not print the output of a command that fails.
            throw new CommandException(refusal.Errno, $"{refusal.Message}\n\n{preview.Review.Report.ToText()}");
        }

        return CommandOutput.WantsJson(request)
            ? CommandOutput.Json(json => json.WriteValue(preview.ToData()), request.Format)
            : CommandResult.Success(preview.ToText(install.Grants));
    }

    private async Task<CommandResult> PreviewRollbackAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var held = mirror.Hold();
        var outcome = await rollback.PreviewAsync(
            Text(request, "module")!, Text(request, "from"), AdminFlag(request, "grant"), ReadDataPolicy(request), cancellationToken);
        return CommandResult.Success(outcome.ToText(), outcome.Note);
    }

    private async Task<string> SetIndexAsync(Uri place, ClientWatch client, CancellationToken cancellationToken)
    {
        using var slot = await _indexReads.EnterAsync(client.Token);
        var index = await ReadIndexAsync(place, client.Token);
        client.ThrowIfGone();
        await env.Backend.SetStoreAsync(PackageRecords.IndexKey, place.OriginalString, cancellationToken);
        return $"using the index at {PackageLocation.Show(place)}; packages in it: {index.Modules.Count}";
    }

    private async Task<string> RemoveIndexAsync(CancellationToken cancellationToken)
    {
        await env.Backend.SetStoreAsync(PackageRecords.IndexKey, null, cancellationToken);
        return "using the index that is bundled with mgrp";
    }

    private async Task<string> ChangeTrustAsync(CommandRequest request, ClientWatch client, CancellationToken cancellationToken)
    {
        using var locked = await locks.Trust.EnterAsync(client.Token);
        var records = await store.ReadAsync(client.Token);
        client.ThrowIfGone();
        var name = Text(request, "name");
        switch (request.Prefix)
        {
            case "module trust add":
                var key = PackageSignature.ReadPublicKey(request.Input);
                if (records.TrustedKeys.Any(trusted => trusted.Name == name && !PackageSignature.IsSameKey(trusted.Key, key)))
                {
                    throw new CommandException(
                        Errno.Exists, $"another key is trusted as '{name}'; use a different name, or run 'ceph module trust rm {name}'");
                }

                await SetAsync(PackageRecords.TrustPrefix + name, Convert.ToBase64String(key));
                return $"key {PackageSignature.Fingerprint(key)} is trusted as '{name}'; {Policy(!records.AllowsUnsigned)}";
            case "module trust rm":
                await SetAsync(PackageRecords.TrustPrefix + name, null);
                var isLast = records is { ExpectsSignature: true, RequiresSignature: false } && records.TrustedKeys.Count() == 1;
                var policy = isLast ? $". No key is trusted now, so {Policy(isRequired: false)}" : "";
                return records.TrustedKeys.Any(trusted => trusted.Name == name)
                    ? $"key '{name}' is no longer trusted; installed packages that it signed keep running{policy}"
                    : $"no key was trusted as '{name}'";
            case "module trust require":
                var isRequired = Text(request, "state") == "on";
                await SetAsync(isRequired ? PackageRecords.RequiredKey : PackageRecords.UnsignedAllowedKey, "on");
                await SetAsync(isRequired ? PackageRecords.UnsignedAllowedKey : PackageRecords.RequiredKey, null);
                return Policy(isRequired);
            case "module trust require-sandbox":
                var needsSandbox = Text(request, "state") == "on";
                await SetAsync(PackageRecords.SandboxRequiredKey, needsSandbox ? "on" : null);
                return SandboxRule(needsSandbox) + (needsSandbox ? WarnOfUnconfined(records) : "");
            default:
                throw new CommandException(Errno.Invalid, $"unknown command '{request.Prefix}'");
        }

        Task SetAsync(string key, string? value) => env.Backend.SetStoreAsync(key, value, cancellationToken);
    }

    private string WarnOfUnconfined(PackageRecords records)
    {
        var unconfined = string.Join(", ", records.Modules.Where(IsUnconfined).Order(StringComparer.Ordinal));
        return unconfined.Length == 0 ? "" : $"; these installed packages have none, and will not start again without one: {unconfined}";

        bool IsUnconfined(string module) => modules.Find(module)?.Plugin?.Manifest is { } manifest
            && OperatorSandbox.Of(module, env.Backend.Options).ApplyTo(manifest.Sandbox) is null;
    }

    private async Task<InstallRequest> ReadInstallRequestAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var named = Text(request, "module")?.Split('@', 2);
        var isUpgrade = request.Prefix == "module upgrade";
        var install = new InstallRequest(
            named?[0],
            request.Input,
            Text(request, "url") is { } url ? PackageLocation.Parse(url) : null,
            Text(request, "sha256"),
            isUpgrade,
            Enables: !isUpgrade && !Flag(request, "no_enable"))
        {
            CommandId = KeyOf(request),
            Version = named?.ElementAtOrDefault(1),
            Grants = AdminFlag(request, "grant"),
            Data = ReadDataPolicy(request),
            Options = PackageOptionList.Read(request),
            AllowsOverridden = Flag(request, "allow_overridden"),
            Observes = Flag(request, "observe"),
            WatchSeconds = (int?)request.Command["watch_seconds"]?.GetValue<long>() ?? options.UpgradeWatchSeconds,
        };
        switch (install)
        {
            case { Input.Length: > PackageContents.MaxStoredBytes }:
                throw new CommandException(
                    Errno.FileTooBig,
                    $"the monitors store packages of up to {PackageContents.MaxStoredBytes >> 20} MiB; "
                        + "put this one where every manager can download it, and pass --url and --sha256");
            case { Input.IsEmpty: false, Url: null } or { Input.IsEmpty: true, Url: not null, Sha256: not null }:
                return install;
            case { Module: { } module, Url: null } when PackageContents.IsName(module):
                return await LookUpAsync(install, cancellationToken);
            case { Module: { Length: > 0 } invalid, Url: null }:
                throw new CommandException(
                    Errno.Invalid,
                    $"'{ModuleText.Printable(invalid)}' is not a valid module name, which has lowercase letters, digits and underscores; "
                        + "use a name that 'ceph module search' lists, or -i FILE");
            default:
                throw new CommandException(
                    Errno.Invalid, "specify a package: -i FILE, or --url with --sha256, or a name that 'ceph module search' lists");
        }
    }

    private async Task<InstallRequest> LookUpAsync(InstallRequest install, CancellationToken cancellationToken)
    {
        var place = IndexOf(await store.ReadAsync(cancellationToken));
        using var slot = await _indexReads.EnterAsync(cancellationToken);
        var wanted = install.Version is null ? install.Module : $"{install.Module}@{install.Version}";
        var entry = (await ReadIndexAsync(place, cancellationToken)).Find(install.Module!, install.Version) ?? throw new CommandException(
            Errno.NotFound, $"the index at {PackageLocation.Show(place)} has no '{wanted}'; see 'ceph module search'");
        return install with
        {
            Url = PackageLocation.Beside(place, entry.File),
            Sha256 = install.Sha256 ?? entry.Sha256,
            Version = entry.Version,
            IsNewestOfIndex = install.Version is null,
            IsFromPlainIndex = place.Scheme == Uri.UriSchemeHttp && install.Sha256 is null,
        };
    }

    private async Task<CommandResult> SearchAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var slot = await _searches.EnterAsync(cancellationToken);
        var index = await ReadIndexAsync(IndexOf(await store.ReadAsync(cancellationToken)), cancellationToken);
        var rows =
            from versions in index.Modules.GroupBy(static entry => entry.Name)
            let entry = (index with { Modules = [.. versions] }).Find(versions.Key, null)!
            where $"{entry.Name} {entry.Description}".Contains(Text(request, "text") ?? "", StringComparison.OrdinalIgnoreCase)
            let installed = mirror.State.Versions.GetValueOrDefault(entry.Name, "")
            select new[] { entry.Name, entry.Version, installed, entry.Language, entry.Description };
        return CommandOutput.Rows(request, ["name", "version", "installed", "language", "description"], rows);
    }

    private Uri IndexOf(PackageRecords records) => PackageLocation.Parse(
        records.Index ?? (File.Exists(options.BundledIndex) ? options.BundledIndex : throw new CommandException(
            Errno.NotFound, "no index is set; create one with 'mgrp module index FOLDER', then run 'ceph module index set URL'")));
}
