using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Distribution;

/// <summary><c>module install|upgrade|rollback|remove|search|index|trust</c>. Changes are written to the audit log.</summary>
internal sealed class PackageCommands(HostContext context, PackageStore store, PackageMirror mirror, PackageInstaller installer)
{
    private static readonly TimeSpan SlotTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    // A parsed index takes tens of MiB. Searching needs only read access, so it must not use up the slots of administrators.
    private readonly Gate _searches = new(2, SlotTimeout, "too many searches are running; try again later");
    private readonly Gate _indexReads = new(4, SlotTimeout, "too many commands are reading an index; try again later");

    public static bool Answers(CommandEntry entry) =>
        entry.Signature.Words is ["module", "install" or "upgrade" or "rollback" or "remove" or "search" or "index" or "trust", ..];

    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        await using var client = new ClientWatch(request, context.Time, limit.Token);
        try
        {
            return request.Prefix switch
            {
                "module search" => await SearchAsync(request, client.Token),
                "module trust ls" => ListTrust(request, await store.ReadAsync(client.Token)),
                _ => await ChangeAndAuditAsync(request, client, limit.Token),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return client.Token.IsCancellationRequested && !limit.IsCancellationRequested
                ? CommandResult.Failure(Errno.Canceled, "the command was cancelled because its client disconnected")
                : CommandResult.Failure(Errno.TimedOut, $"timed out after {Patience.TotalMinutes} minutes; it is safe to run it again");
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or IOException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested(); // Then the next manager answers.
            var errno = (error as CommandException)?.Errno ?? Errno.InputOutput;
            return CommandResult.Failure(errno, ControlCharacters.ReplaceKeepingLines(error.Message));
        }
    }

    private static string? Text(CommandRequest request, string name) => request.Command[name]?.GetValue<string>();

    private static CommandResult ListTrust(CommandRequest request, PackageRecords records) => HostCommands.Rows(
        request,
        ["name", "fingerprint"],
        records.TrustedKeys.Select(static trusted => new[] { trusted.Name, PackageSignature.Fingerprint(trusted.Key) }))
        with { Status = Policy(records.RequiresSignature) };

    private static string Policy(bool isRequired) => $"packages without a signature are {(isRequired ? "refused" : "accepted")}";

    private static string SandboxRule(bool isRequired) => $"packages without a sandbox are {(isRequired ? "refused" : "accepted")}";

    private static async Task<PackageIndex> ReadIndexAsync(Uri place, CancellationToken cancellationToken)
    {
        using var file = new MemoryStream();
        await PackageLocation.CopyAsync(place, file, PackageIndex.MostBytes, cancellationToken);
        return PackageIndex.Parse(file.ToArray());
    }

    private async Task<CommandResult> ChangeAndAuditAsync(CommandRequest request, ClientWatch client, CancellationToken cancellationToken)
    {
        using var held = mirror.Hold();
        var done = ControlCharacters.Replace(request.Prefix switch
        {
            "module install" or "module upgrade" =>
                await installer.InstallAsync(await OrderAsync(request, client.Token), client, cancellationToken),
            "module rollback" => await installer.RollBackAsync(Text(request, "module")!, client, cancellationToken),
            "module remove" => await installer.RemoveAsync(Text(request, "module")!, client, cancellationToken),
            "module index set" => await SetIndexAsync(PackageLocation.Parse(Text(request, "location")!), client, cancellationToken),
            "module index rm" => await RemoveIndexAsync(cancellationToken),
            _ => await ChangeTrustAsync(request, client, cancellationToken),
        });
        context.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", $"{request.Caller.Entity}, {request.Prefix}: {done}"));
        return CommandResult.Success(done + '\n');
    }

    private async Task<string> SetIndexAsync(Uri place, ClientWatch client, CancellationToken cancellationToken)
    {
        using var slot = await _indexReads.EnterAsync(client.Token);
        var index = await ReadIndexAsync(place, client.Token);
        client.ThrowIfGone();
        await context.Backend.SetStoreAsync(PackageRecords.IndexKey, place.OriginalString, cancellationToken);
        return $"using the index at {PackageLocation.Show(place)}; packages in it: {index.Modules.Count}";
    }

    private async Task<string> RemoveIndexAsync(CancellationToken cancellationToken)
    {
        await context.Backend.SetStoreAsync(PackageRecords.IndexKey, null, cancellationToken);
        return "using the index that is bundled with mgrp";
    }

    private async Task<string> ChangeTrustAsync(CommandRequest request, ClientWatch client, CancellationToken cancellationToken)
    {
        using var locked = await installer.Locks.Trust.EnterAsync(client.Token);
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
                return $"key {PackageSignature.Fingerprint(key)} is trusted as '{name}'; {Policy(records.RequiresSignature)}";
            case "module trust rm":
                await SetAsync(PackageRecords.TrustPrefix + name, null);
                return records.TrustedKeys.Any(trusted => trusted.Name == name)
                    ? $"key '{name}' is no longer trusted; installed packages that it signed keep running"
                    : $"no key was trusted as '{name}'";
            case "module trust require":
                var isRequired = Text(request, "state") == "on";
                await SetAsync(PackageRecords.RequiredKey, isRequired ? "on" : null);
                return Policy(isRequired);
            case "module trust require-sandbox":
                var needsSandbox = Text(request, "state") == "on";
                await SetAsync(PackageRecords.SandboxRequiredKey, needsSandbox ? "on" : null);
                return SandboxRule(needsSandbox);
            default:
                throw new CommandException(Errno.Invalid, $"unknown command '{request.Prefix}'");
        }

        Task SetAsync(string key, string? value) => context.Backend.SetStoreAsync(key, value, cancellationToken);
    }

    private async Task<PackageOrder> OrderAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var named = Text(request, "module")?.Split('@', 2);
        var isUpgrade = request.Prefix == "module upgrade";
        var order = new PackageOrder(
            named?[0],
            request.Input,
            Text(request, "url") is { } url ? PackageLocation.Parse(url) : null,
            Text(request, "sha256"),
            isUpgrade,
            Enables: !isUpgrade && request.Command["no_enable"]?.GetValue<bool>() != true)
        {
            Version = named?.ElementAtOrDefault(1),
        };
        switch (order)
        {
            case { Input.Length: > PackageContents.MostStoredBytes }:
                throw new CommandException(
                    Errno.FileTooBig,
                    $"the monitors store packages of up to {PackageContents.MostStoredBytes >> 20} MiB; "
                        + "put this one where every manager can download it, and pass --url and --sha256");
            case { Input.IsEmpty: false, Url: null } or { Input.IsEmpty: true, Url: not null, Sha256: not null }:
                return order;
            case { Module: { } module, Url: null } when PackageContents.IsName(module):
                return await LookUpAsync(order, cancellationToken);
            default:
                throw new CommandException(
                    Errno.Invalid, "specify a package: -i FILE, or --url with --sha256, or a name that 'ceph module search' lists");
        }
    }

    private async Task<PackageOrder> LookUpAsync(PackageOrder order, CancellationToken cancellationToken)
    {
        var place = IndexOf(await store.ReadAsync(cancellationToken));
        using var slot = await _indexReads.EnterAsync(cancellationToken);
        var wanted = order.Version is null ? order.Module : $"{order.Module}@{order.Version}";
        var entry = (await ReadIndexAsync(place, cancellationToken)).Find(order.Module!, order.Version) ?? throw new CommandException(
            Errno.NotFound, $"the index at {PackageLocation.Show(place)} has no '{wanted}'; see 'ceph module search'");
        return order with
        {
            Url = PackageLocation.Beside(place, entry.File),
            Sha256 = order.Sha256 ?? entry.Sha256,
            Version = entry.Version,
            IsNewestOfIndex = order.Version is null,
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
        return HostCommands.Rows(request, ["name", "version", "installed", "language", "description"], rows);
    }

    private Uri IndexOf(PackageRecords records) => PackageLocation.Parse(
        records.Index ?? (File.Exists(context.Options.BundledIndex) ? context.Options.BundledIndex : throw new CommandException(
            Errno.NotFound, "no index is set; create one with 'mgrp module index FOLDER', then run 'ceph module index set'")));
}
