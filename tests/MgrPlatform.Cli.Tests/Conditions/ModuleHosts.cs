using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Tests.Manual;

namespace MgrPlatform.Cli.Tests.Conditions;

/// <summary>A dev cluster and a sidecar of it, each with its own plugin path, and every way to send them a command.</summary>
public sealed partial class ModuleHosts : IAsyncLifetime
{
    public const string Manager = "manager";
    public const string Sidecar = "sidecar";

    private readonly Dictionary<string, (RunningCommand Process, string Url)> _hosts = [];
    private readonly HttpClient _http = new(new HttpClientHandler
    {
        UseProxy = false, ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
    });

    public string Folder { get; } = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await StartAsync(Manager, "dev", "--mgrs", "1", "--osds", "0");
        await StartAsync(Sidecar, "sidecar", "-c", $"{Manager}/ceph.conf");
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var (process, _) in _hosts.Values.Reverse())
        {
            await using var killed = process;
            await process.StopAsync(CancellationToken.None);
        }

        Directory.Delete(Folder, recursive: true);
    }

    public string PluginPathOf(string host) => Path.Combine(Folder, $"{host}-plugins");

    /// <summary>Each sends a command, and returns the reply or the error.</summary>
    public Func<string, Task<string>>[] ClientsOf(string host)
    {
        Func<string, Task<string>>[] remote = [command => CephAsync(host, command), command => RestAsync(host, command)];
        return host == Manager ? [.. remote, TypeAsync] : remote;
    }

    public async Task<string> CephAsync(string host, string command) =>
        (await ToolRun.RunMgrpAsync(Folder, ["ceph", "--dir", host, .. command.Split(' ')])).Everything;

    public async Task MustAsync(string host, string command) =>
        Assert.StartsWith("exit code 0\n", await CephAsync(host, command), StringComparison.Ordinal);

    /// <summary>The module's row of <c>module ls</c>, as the console reads it.</summary>
    public async Task<JsonNode?> FindAsync(string host, string module)
    {
        var modules = JsonNode.Parse(await _http.GetStringAsync(new Uri($"{_hosts[host].Url}api/v2/module"), Token))!;
        return modules.AsArray().FirstOrDefault(row => $"{row!["name"]}" == module);
    }

    public Task<string> GetAsync(string url) => _http.GetStringAsync(new Uri(url), Token);

    public Task ExpectPrintedAsync(string host, string text) => _hosts[host].Process.ExpectLineAsync(text, Token);

    [GeneratedRegex(@"https://[^/]+/")]
    private static partial Regex Address();

    private async Task<string> RestAsync(string host, string command)
    {
        using var response = await _http.GetAsync(new Uri($"{_hosts[host].Url}api/v2/command/{command.Replace(' ', '/')}"), Token);
        var body = JsonNode.Parse(await response.Content.ReadAsStringAsync(Token))!;
        return $"{body["detail"]}{body["stdout"]}";
    }

    private async Task<string> TypeAsync(string command)
    {
        var prompt = _hosts[Manager].Process;
        await prompt.TypeAsync($"{command}\nplay", Token);
        List<string> lines = [];
        while (await prompt.ExpectLineAsync("", Token) is var line && !line.EndsWith("traffic resumed", StringComparison.Ordinal))
        {
            lines.Add(line);
        }

        return string.Join('\n', lines);
    }

    private async Task StartAsync(string host, params string[] command)
    {
        var plugins = Directory.CreateDirectory(PluginPathOf(host)).FullName;
        var program = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");
        var mgrp = MgrpProgram.StartInfo(program, [.. command, "--dir", host, "--plugin-path", plugins]);

        // One pipe keeps replies and errors in their order.
        foreach (var (index, argument) in new[] { "-c", "exec \"$@\" 2>&1", "sh", mgrp.FileName }.Index())
        {
            mgrp.ArgumentList.Insert(index, argument);
        }

        mgrp.FileName = "sh";
        mgrp.WorkingDirectory = Folder;
        var process = new RunningCommand(mgrp);
        _hosts[host] = (process, "");
        _hosts[host] = (process, Address().Match(await process.ExpectLineAsync("console: https", Token)).Value);
        await process.ExpectLineAsync("READY", Token);
        await MustAsync(host, "enable_auth false");
    }
}
