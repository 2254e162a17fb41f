using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Distribution;

/// <summary><c>module install|upgrade|rollback|remove|search|index|trust</c>. Changes take turns, and stand in the audit log.</summary>
internal sealed class PackageCommands(HostContext context, PackageStore store, PackageMirror mirror, PackageInstaller installer)
    : IDisposable
{
    private static readonly TimeSpan TurnPatience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    private readonly SemaphoreSlim _turn = new(1);

    public static bool Answers(CommandEntry entry) =>
        entry.Signature.Words is ["module", "install" or "upgrade" or "rollback" or "remove" or "search" or "index" or "trust", ..];

    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        try
        {
            return request.Prefix switch
            {
                "module search" => await SearchAsync(request, await store.ReadAsync(limit.Token), limit.Token),
                "module trust ls" => ListTrust(request, await store.ReadAsync(limit.Token)),
                _ => await InTurnAsync(request, limit.Token),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return CommandResult.Failure(Errno.TimedOut, $"not done after {Patience.TotalMinutes} minutes; it is safe to send it again");
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or IOException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested(); // Then the next manager answers.
            return CommandResult.Failure((error as CommandException)?.Errno ?? Errno.InputOutput, error.Message);
        }
    }

    public void Dispose() => _turn.Dispose();

    private static string? Text(CommandRequest request, string name) => request.Command[name]?.GetValue<string>();

    private static CommandResult ListTrust(CommandRequest request, PackageRecords records) => HostCommands.Rows(
        request,
        ["name", "fingerprint"],
        records.TrustedKeys.Select(static trusted => new[] { trusted.Name, PackageSignature.Fingerprint(trusted.Key) }))
        with { Status = Policy(records.RequiresSignature) };

    private static string Policy(bool isRequired) => $"packages without a signature are {(isRequired ? "refused" : "taken")}";

    private static async Task<PackageIndex> ReadIndexAsync(Uri place, CancellationToken cancellationToken)
    {
        using var file = new MemoryStream();
        await PackageLocation.CopyAsync(place, file, PackageIndex.MostBytes, cancellationToken);
        return PackageIndex.Parse(file.ToArray());
    }

    private async Task<CommandResult> InTurnAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        if (!await _turn.WaitAsync(TurnPatience, cancellationToken))
        {
            return CommandResult.Failure(Errno.Busy, "another package is being installed; try again when that is done");
        }

        mirror.Hold(true);
        try
        {
            var done = await ChangeAsync(request, await store.ReadAsync(cancellationToken), cancellationToken);
            context.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", $"{request.Caller.Entity}, {request.Prefix}: {done}"));
            return CommandResult.Success(done + '\n');
        }
        finally
        {
            mirror.Hold(false);
            _turn.Release();
        }
    }

    private async Task<string> ChangeAsync(CommandRequest request, PackageRecords records, CancellationToken cancellationToken)
    {
        var name = Text(request, "name");
        switch (request.Prefix)
        {
            case "module install" or "module upgrade":
                return await installer.InstallAsync(await OrderAsync(request, records, cancellationToken), records, cancellationToken);
            case "module rollback":
                return await installer.RollBackAsync(Text(request, "module")!, records, cancellationToken);
            case "module remove":
                return await installer.RemoveAsync(Text(request, "module")!, records, cancellationToken);
            case "module trust add":
                var key = PackageSignature.ReadPublicKey(request.Input);
                if (records.TrustedKeys.Any(trusted => trusted.Name == name && !trusted.Key.SequenceEqual(key)))
                {
                    throw new CommandException(Errno.Exists, $"another key is trusted as '{name}'; take another name, or remove it");
                }

                await SetAsync(PackageRecords.TrustPrefix + name, Convert.ToBase64String(key));
                return $"key {PackageSignature.Fingerprint(key)} is trusted as '{name}'; {Policy(records.RequiresSignature)}";
            case "module trust rm":
                await SetAsync(PackageRecords.TrustPrefix + name, null);
                return records.TrustedKeys.Any(trusted => trusted.Name == name)
                    ? $"'{name}' is trusted no more; what it has signed and is installed runs on"
                    : $"no key was trusted as '{name}'";
            case "module trust require":
                var isRequired = Text(request, "state") == "on";
                await SetAsync(PackageRecords.RequiredKey, isRequired ? "on" : null);
                return Policy(isRequired);
            case "module index set":
                var place = PackageLocation.Parse(Text(request, "location")!);
                var index = await ReadIndexAsync(place, cancellationToken);
                await SetAsync(PackageRecords.IndexKey, place.OriginalString);
                return $"the index is {PackageLocation.Show(place)}; packages in it: {index.Modules.Count}";
            case "module index rm":
                await SetAsync(PackageRecords.IndexKey, null);
                return "the index is the one that came with mgrp";
            default:
                throw new CommandException(Errno.Invalid, $"the host does not know '{request.Prefix}'");
        }

        Task SetAsync(string key, string? value) => context.Backend.SetStoreAsync(key, value, cancellationToken);
    }

    private async Task<PackageOrder> OrderAsync(CommandRequest request, PackageRecords records, CancellationToken cancellationToken)
    {
        var named = Text(request, "module")?.Split('@', 2);
        var isUpgrade = request.Prefix == "module upgrade";
        var order = new PackageOrder(
            named?[0],
            request.Input,
            Text(request, "url") is { } url ? PackageLocation.Parse(url) : null,
            Text(request, "sha256"),
            isUpgrade,
            Enables: !isUpgrade && request.Command["no_enable"]?.GetValue<bool>() != true);
        switch (order)
        {
            case { Input.Length: > PackageContents.MostStoredBytes }:
                throw new CommandException(
                    Errno.FileTooBig,
                    $"the cluster keeps packages of up to {PackageContents.MostStoredBytes >> 20} MiB; "
                        + "put this one where all managers can fetch it, and give --url and --sha256");
            case { Input.IsEmpty: false, Url: null } or { Input.IsEmpty: true, Url: not null, Sha256: not null }:
                return order;
            case { Module: { } module, Url: null } when PackageContents.IsName(module):
                var place = IndexOf(records);
                var entry = (await ReadIndexAsync(place, cancellationToken)).Find(module, named!.ElementAtOrDefault(1))
                    ?? throw new CommandException(
                        Errno.NotFound, $"{PackageLocation.Show(place)} has no '{Text(request, "module")}'; see 'ceph module search'");
                return order with { Url = PackageLocation.Beside(place, entry.File), Sha256 = order.Sha256 ?? entry.Sha256 };
            default:
                throw new CommandException(
                    Errno.Invalid, "give a package with -i FILE, or --url with --sha256, or a name that 'ceph module search' shows");
        }
    }

    private async Task<CommandResult> SearchAsync(CommandRequest request, PackageRecords records, CancellationToken cancellationToken)
    {
        var index = await ReadIndexAsync(IndexOf(records), cancellationToken);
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
            Errno.NotFound, "there is no index; make one with 'mgrp module index FOLDER', and name it with 'ceph module index set'")));
}
