using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>The sandbox of one run. The kernel cannot widen it, so a change of the policy needs a new run.</summary>
public sealed class Confinement
{
    // A proxy's URL can contain a password.
    private static readonly string[] ProxyVariables = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"];

    private const string Denied = "the sandbox does not allow the module to";
    private const int MaxReports = 64;

    private readonly ModuleLog _log;
    private readonly ModuleAccount _account;
    private readonly ModuleHostOptions _options;
    private readonly DocumentLinks _links;
    private readonly HashSet<string> _reported = [];
    private volatile bool _isOutdated;

    internal Confinement(
        ModuleLog log, ModuleAccount account, Plugin plugin, SandboxPolicy policy, KernelSupport kernel, ModuleHostOptions options,
        DocumentLinks links)
    {
        _log = log;
        _account = account;
        _options = options;
        _links = links;
        Plugin = plugin;
        Policy = policy;
        Kernel = kernel;
        Rules = new LandlockRules(kernel.LandlockAbi, Sandbox);
    }

    internal Plugin Plugin { get; }

    internal SandboxPolicy Policy { get; }

    internal PluginSandbox Sandbox => Policy.Sandbox!;

    internal KernelSupport Kernel { get; }

    internal LandlockRules Rules { get; }

    internal MetadataBroker Metadata { get; private set; } = MetadataBroker.None;

    internal string RunDirectory { get; private set; } = "";

    /// <summary>A rule applies to the file that a path named at the start, not to one that replaces it.</summary>
    internal GrantedFiles Files { get; private set; } = GrantedFiles.None;

    /// <summary>A run with another sandbox is about to replace this one, so what it is denied meanwhile is not reported.</summary>
    internal bool IsOutdated
    {
        get => _isOutdated;
        set => _isOutdated = value;
    }

    private string DataFolder => Path.GetFullPath(_options.DataFolderOf(Plugin.Name));

    private string[] ReadableRoots => field ??=
    [
        .. ((string[])[RuntimePaths.FolderOf(Plugin), .. RuntimePaths.System, .. Sandbox.Read.Paths, .. Sandbox.Write.Paths])
            .Select(Posix.RealPath)
            .OfType<string>(),
    ];

    /// <summary>The entry is behind a link that leaves the plugin for a place that the manifest does not grant.</summary>
    internal bool Denies(FolderEntry entry) => entry.RealPath is { } real && !IsGranted(real);

    /// <summary>Adds a likely cause to a load error. Runtimes report a link that they cannot follow as a missing module.</summary>
    internal string NameDeniedLink(string error)
    {
        try
        {
            var remedy = error.Contains(Denied, StringComparison.Ordinal)
                ? ""
                : ". Move it into the plugin, or add that path to the sandbox's \"files\": { \"read\": [...] }";
            return FolderFiles.Sources(Plugin.Folder).FirstOrDefault(entry => entry.IsLink && Denies(entry)) is { } link
                ? $"{error}; "
                    + ModuleText.OneLine($"{link.Path} is a symbolic link to {link.RealPath}, which is outside the sandbox{remedy}")
                : error;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return error;
        }
    }

    /// <summary>Completes the rules for the runner that is about to start; returns its environment.</summary>
    /// <param name="environment">What it would get without a sandbox.</param>
    internal ImmutableDictionary<string, string> Prepare(
        LaunchPlan plan, string runDirectory, ImmutableDictionary<string, string> environment)
    {
        RunDirectory = runDirectory;
        var data = DataFolder;
        var temporary = Path.Combine(data, "tmp");
        if (!Path.Exists(temporary))
        {
            PrivateFolder.TryEnsure(data);
            PrivateFolder.TryEnsure(temporary);
        }

        // A directory that does not exist gets no rule, so the module must be reloaded once the disk allows creating it.
        string[] missing = Directory.Exists(data) ? [] : [data];
        var hasNetwork = !Sandbox.Connect.IsEmpty || !Sandbox.Listen.IsEmpty;
        var network = hasNetwork ? RuntimePaths.Network : [];
        var certificates = hasNetwork ? FindCertificates(plan.InterpreterFiles) : CaFiles.None;
        Files = new GrantedFiles([.. Sandbox.Read.Paths, .. Sandbox.Write.Paths, .. network, .. missing], certificates);
        Rules.AllowReading([.. RuntimePaths.System, .. RuntimePaths.CodeOf(Plugin, plan, _options)], mayExecute: true);
        var openSsl = new OpenSslFiles(environment, plan.InterpreterFiles.OpenSsl);
        var timeZones = RuntimePaths.TimeZonesOf(plan.InterpreterFiles);
        Rules.AllowReading([.. RuntimePaths.Settings, .. timeZones, .. openSsl.Files, .. network], mayExecute: false);
        Rules.AllowReading(certificates.Files, mayExecute: false);
        Rules.AllowListing([.. openSsl.Directories, .. certificates.Directories]);
        Rules.AllowReading(Sandbox.Read.Paths, Sandbox.Programs);
        Rules.AllowWriting([data, "/dev/null", .. Sandbox.Write.Paths], Sandbox.Programs);
        Rules.AllowConnecting(runDirectory);
        Rules.AllowReading([_links.CreateDiskFolder(runDirectory)], mayExecute: false);
        if (Plugin.Manifest is { Capabilities.Rados: true })
        {
            Rules.AllowReading([RadosFiles.CreateFolder(runDirectory)], mayExecute: false);
        }

        Metadata = new MetadataBroker([data, .. Sandbox.Write.Paths]);
        return environment
            .RemoveRange(hasNetwork ? [] : RuntimePaths.CertificateVariables) // Node warns about a file that it cannot read.
            .RemoveRange(hasNetwork ? [] : ProxyVariables)
            .RemoveRange(["CEPH_ARGS", "CEPH_KEYRING"]) // They may hold or name the host's key.
            .SetItem("MGRP_SANDBOX", "1")
            .SetItem("HOME", data)
            .SetItem("TMPDIR", Path.Exists(temporary) ? temporary : data)
            .SetItem("DOTNET_EnableDiagnostics", "0") // It would listen on a Unix socket.
            .SetItem("UV_USE_IO_URING", "0");
    }

    /// <summary>False for a new file at a granted path that the rule of a directory above it covers.</summary>
    internal bool LacksRuleFor(string path)
    {
        try
        {
            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            var directory = Path.GetDirectoryName(target) ?? "/";
            var isWritten = path == DataFolder || Sandbox.Write.Paths.Contains(path);
            return !(isWritten ? Rules.AllowsWriting(directory) : Rules.AllowsReading(directory));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // It has changed again, and is checked again.
        }
    }

    /// <inheritdoc cref="DocumentLinks.WriteMembers"/>
    internal void WriteWithLinks(Utf8JsonWriter writer, JsonElement message) => _links.WriteMembers(writer, message, RunDirectory);

    /// <summary>If an error text shows an operation that the sandbox denied, logs and counts it.</summary>
    /// <returns>What was denied and how to allow it; null when the sandbox is not the cause.</returns>
    internal string? Diagnose(string text)
    {
        if (IsOutdated || DenialReader.Find(text, Sandbox, Rules, Plugin.Folder, Kernel.CanSuperviseMetadata) is not { } denial)
        {
            return null;
        }

        return Report(denial);
    }

    /// <returns>The message, which names the grant that is missing.</returns>
    internal string Report(Denial denial)
    {
        var needsNetwork = denial.Grant?.StartsWith("\"network\"", StringComparison.Ordinal) == true;
        if (Policy.Online is { } own && (own.Sandbox is null || needsNetwork))
        {
            _options.Offline?.CountDenial();
            return $"the module cannot {denial.Operation} during this check";
        }

        var place = Plugin.Manifest?.Sandbox is null
            ? $"the option {OperatorSandbox.KeyOf(Plugin.Name)}"
            : $"\"sandbox\" in {PluginManifest.FileName}";
        var remedy = denial.Grant is null ? denial.Note : $"to allow it, add {denial.Grant} to {place}{denial.Note}";
        return Report(denial.Operation, remedy);
    }

    /// <summary>An error text, followed by its diagnosis if it has one.</summary>
    internal string Explain(string text) => Diagnose(text) is { } advice ? $"{text}; {advice}" : text;

    /// <summary>Counts a denied operation, and logs it the first time.</summary>
    /// <returns>The message.</returns>
    internal string Report(string operation, string remedy)
    {
        var message = ModuleText.OneLine($"{Denied} {operation}; {remedy}");
        _account.CountDenied(operation);
        lock (_reported)
        {
            if (IsOutdated || _reported.Count >= MaxReports || !_reported.Add(operation))
            {
                return message;
            }
        }

        _log.Write(LogLevel.Warning, "host", message);
        return message;
    }

    /// <summary>A CA that the module cannot read shows only as a failed TLS handshake, so the log must name it.</summary>
    private CaFiles FindCertificates(InterpreterFiles interpreter)
    {
        var certificates = new CaFiles(RuntimePaths.CertificatesOf(interpreter));
        foreach (var path in certificates.WithKeys.Where(path => Kernel.ConfinesFiles && !IsGranted(path)))
        {
            _log.Write(LogLevel.Warning, "host", ModuleText.OneLine(
                $"the sandbox hides the CA file {path}, because it contains a private key; move the key to another file"));
        }

        return certificates;
    }

    private bool IsGranted(string realPath) => ReadableRoots.Any(root => Posix.IsWithin(realPath, root));
}
