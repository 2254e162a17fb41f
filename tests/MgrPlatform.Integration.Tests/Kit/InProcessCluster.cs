using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Integration.Tests.Kit;

/// <summary>The cluster of <c>mgrp dev</c> in this process, with real children, in a folder of its own that is gone afterwards.</summary>
internal sealed class InProcessCluster : IAsyncDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private InProcessCluster(string folder, LocalCluster dev)
    {
        Folder = folder;
        Dev = dev;
    }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public string Folder { get; }

    /// <summary>A plugin path of the cluster, empty unless the test fills it.</summary>
    public string Plugins => Path.Combine(Folder, "plugins");

    public LocalCluster Dev { get; }

    /// <summary>Starts a cluster and waits until its modules have settled.</summary>
    /// <param name="adjust">Changes the options; the defaults hold the recorded moment.</param>
    /// <param name="prepare">Fills the plugin path first.</param>
    public static async Task<InProcessCluster> StartAsync(
        Func<DevOptions, DevOptions>? adjust = null, Action<string>? prepare = null)
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;
        var options = new DevOptions(
            Path.Combine(folder, ".mgrp"), 1, 1, null, [Path.Combine(folder, "plugins")], "python3", "node", LogLevel.Information)
        {
            IsHeld = true,
        };
        Directory.CreateDirectory(options.PluginPaths[0], Private);
        prepare?.Invoke(options.PluginPaths[0]);
        var cluster = new InProcessCluster(folder, new LocalCluster(adjust?.Invoke(options) ?? options, static (_, _) => { }));
        try
        {
            await cluster.Dev.StartAsync(Cancelled);
            await cluster.Dev.WhenCommandsAreKnownAsync(Cancelled);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Without the bundled modules, whose processes are most of what a start costs.</summary>
    public static Task<InProcessCluster> StartBareAsync(Action<string>? prepare = null) =>
        StartAsync(static options => options with { HasBundledModules = false }, prepare);

    /// <summary>Sends words as <c>mgrp ceph</c> does, without a process.</summary>
    public async Task<CommandResult> SayAsync(string words, string input = "")
    {
        var binding = ArgumentBinder.Bind(CommandCatalog.Monitor.Table.Or(Dev.Managers.Active!.Commands), words.Split(' '));
        var (client, bytes) = (Dev.Admin.Client, Encoding.UTF8.GetBytes(input));
        return binding.Command?.ToJsonString() is not { } command ? binding.Failure
            : binding.Entry!.Owner == CommandCatalog.Monitor.Owner
                ? await client.Monitors.CommandAsync(command, bytes, Eventually.Limit, Cancelled)
                : await client.Manager.CommandAsync(command, bytes, Eventually.Limit, Cancelled);
    }

    /// <summary>The output of words that must succeed.</summary>
    public async Task<string> AskAsync(string words, string input = "")
    {
        var result = await SayAsync(words, input);
        Assert.True(result.IsSuccess, $"{words}: {result.Code} {result.Status}\n{result.OutputText}");
        return result.OutputText;
    }

    public async Task<JsonNode> JsonAsync(string words) => JsonNode.Parse(await AskAsync($"{words} --format json"))!;

    /// <summary>Repeats words until their answer is right.</summary>
    public Task<CommandResult> UntilAsync(string words, Func<CommandResult, bool> isRight, string what) =>
        Eventually.SeeAsync(() => SayAsync(words), isRight, what, TestContext.Current.CancellationToken);

    public Task<CommandResult> UntilTextAsync(string words, string text) =>
        UntilAsync(words, result => Tells(result, text), $"'{words}' tells '{text}'");

    public Task<CommandResult> UntilNotTextAsync(string words, string text) =>
        UntilAsync(words, result => !Tells(result, text), $"'{words}' tells '{text}' no more");

    /// <summary>A module's line of <c>module ls</c>.</summary>
    public async Task<string> RowAsync(string module) =>
        Assert.Single((await AskAsync("module ls")).Split('\n'), line => line.StartsWith(module, StringComparison.Ordinal));

    public ModuleStatus Module(string name) => Dev.Managers.Modules.Single(module => module.Name == name);

    /// <summary>Enables a module and waits until it answers; the failure shows its log.</summary>
    public async Task EnableAsync(string name)
    {
        await AskAsync($"mgr module enable {name}");
        await UntilAsync(name, status => status.State == ModuleState.Running, "running");
        await Dev.WhenCommandsAreKnownAsync(Cancelled);
    }

    /// <summary>Fails the active manager, and waits until a module runs on another one.</summary>
    public async Task FailOverAsync(string module)
    {
        var first = Dev.Managers.Active;
        await Eventually.SeeAsync(() => Dev.Admin.MgrMap!.Standbys.Count, static count => count > 0, "there is a standby", Cancelled);
        await AskAsync("mgr fail");

        // The role is read once: the first manager may lose it between two reads.
        await Eventually.SeeAsync(
            () => Dev.Managers.Active is { } active && active != first ? active.Modules.SingleOrDefault(one => one.Name == module) : null,
            static status => status?.State == ModuleState.Running,
            $"{module} runs on another manager",
            Cancelled);
        await Dev.WhenCommandsAreKnownAsync(Cancelled);
    }

    /// <summary>Sets a module's option; the monitors learn of the options of a module a moment after it runs.</summary>
    public Task SetOptionAsync(string module, string name, object value) => UntilAsync(
        $"config set mgr mgr/{module}/{name} {value}", result => result.IsSuccess, $"option {name} of {module} is known and set");

    /// <summary>Sets an option of a disabled module, and waits until the manager would start the module with it.</summary>
    public async Task PresetOptionAsync(string module, string name, string value)
    {
        var key = $"mgr/{module}/{name}";
        await AskAsync($"config set mgr {key} {value} --force");
        await Eventually.SeeAsync(
            () => Dev.Managers.Active?.Backend?.Options.GetValueOrDefault(key), seen => seen == value, $"the manager has {key}", Cancelled);
    }

    public async Task<ModuleStatus> UntilAsync(string name, Func<ModuleStatus, bool> isRight, string what)
    {
        try
        {
            return (await Eventually.SeeAsync(
                () => Dev.Managers.Modules.SingleOrDefault(module => module.Name == name),
                status => status is not null && isRight(status), $"{name} is {what}", TestContext.Current.CancellationToken))!;
        }
        catch (TimeoutException error)
        {
            var log = await SayAsync($"module logs {name}");
            throw new TimeoutException($"{error.Message}\n{log.OutputText}", error);
        }
    }

    /// <summary><c>mgrp ceph WORDS…</c> in the cluster's folder, as a process.</summary>
    public Task<ToolRun> MgrpCephAsync(params string[] words) => Mgrp.RunAsync(Folder, ["ceph", .. words]);

    public void WriteFile(string plugin, string file, string text) => TestModuleHost.WriteFile(Plugins, plugin, file, text);

    /// <summary>Changes a text in a plugin's file, in one step.</summary>
    public void Edit(string plugin, string file, string from, string to)
    {
        var text = File.ReadAllText(Path.Combine(Plugins, plugin, file));
        Assert.Contains(from, text, StringComparison.Ordinal);
        WriteFile(plugin, file, text.Replace(from, to, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await Dev.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private static bool Tells(CommandResult result, string text) =>
        (result.OutputText + result.Status).Contains(text, StringComparison.Ordinal);
}
