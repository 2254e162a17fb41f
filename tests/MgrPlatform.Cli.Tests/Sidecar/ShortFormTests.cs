using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using ProcessRun = MgrPlatform.TestKit.Processes.ToolRun;

namespace MgrPlatform.Cli.Tests.Sidecar;

public sealed class ShortFormTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private readonly string _module;
    private readonly string _events;

    public ShortFormTests()
    {
        _module = _folder.CreateSubdirectory("counter").FullName;
        _events = Path.Combine(_folder.FullName, "events");
        File.WriteAllText(Path.Combine(_module, "module.py"), $$"""
            from mgr_module import CLIReadCommand, MgrModule

            def note(event):
                with open("{{_events}}", "a") as file:
                    print(event, file=file)

            note("load")

            class Module(MgrModule):
                @CLIReadCommand("tally up")
                def tally(self, dry_run: bool = False):
                    note("command")
                    return 0, "", ""
            """);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_module_is_loaded_once_for_its_command()
    {
        Assert.Equal(0, await RunCommand.RunAsync(["--from", SampleSnapshot.Path, "--module", _module, "tally", "up"], Token));

        Assert.Equal(["load", "command"], await File.ReadAllLinesAsync(_events, Token));
    }

    [Fact]
    public async Task Completion_offers_the_options_of_the_command_and_of_mgrp()
    {
        using var output = new StringWriter();

        await Cli.Completion.CompletionCommand.CompleteAsync(["--", "run", "--module", _module, "tally", "up", "--d"], output, Token);

        Assert.Equal("--debug\n--debug-port\n--dir\n--dry-run\n", output.ToString());
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task No_bundled_command_has_an_argument_with_the_name_of_a_flag()
    {
        var finder = new ModuleFinder(new RunArguments(["run"]), _folder.FullName, WaitIndicator.Hidden, NullLoggerFactory.Instance);

        var commands = await finder.ListAsync(Token);

        Assert.All(RootHelp.ModuleCommands, name => Assert.NotEmpty(commands.BeginningWith([name])));
        var names = commands.Entries.SelectMany(static entry => entry.Signature.Arguments).Select(static it => it.Name.Replace('_', '-'));
        Assert.Empty(names.Intersect(RunArguments.Flags.Select(static flag => flag.Name)));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("preview osd out 3 --help", 0, "add-hosts")]
    [InlineData("help rebalance", 0, "rebalance plan")]
    [InlineData("fly", ExitCode.Usage, "mgrp: unknown command 'fly'; see 'mgrp --help'\n")]
    [InlineData("run chekup", Errno.Invalid, "did you mean 'mgrp run --conf CONF checkup'?")]
    [InlineData("rebalance plna", ExitCode.Usage, "did you mean 'mgrp rebalance plan'?")]
    [InlineData("checkup --form x", Errno.Invalid, "did you mean --from?")]
    [InlineData("checkup --mutr x", Errno.Invalid, "did you mean --mute?")]
    public async Task Help_and_suggestions_need_no_cluster_and_are_the_same_from_the_cache(string line, int code, string text)
    {
        string[] args = [.. line.Split(' '), "-c", Path.Combine(_folder.FullName, "absent.conf")];

        var first = await RunAsync(args);
        var cached = await RunAsync([.. args, "--python", Path.Combine(_folder.FullName, "no-python")]);

        Assert.Contains(text.Replace("CONF", args[^1], StringComparison.Ordinal), first.Output + first.Error, StringComparison.Ordinal);
        Assert.Equal(code, first.ExitCode);
        Assert.Equal((code, first.Output, first.Error), (cached.ExitCode, cached.Output, cached.Error));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_failed_connection_prints_the_monitors_once_and_no_progress_to_a_pipe()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var conf = Path.Combine(_folder.FullName, "ceph.conf");
        await File.WriteAllTextAsync(conf, $"[global]\nmon_host = v2:{closed.LocalEndPoint}\nauth_client_required = none\n", Token);

        var run = await RunAsync(["checkup", "-c", conf, "--connect-timeout", "6"]);

        Assert.Single(Regex.Matches(run.Error, "Monitors that respond: 0 of 1"));
        Assert.Contains("mgrp: timed out after 6 s", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Waiting for", run.Error, StringComparison.Ordinal);
    }

    private Task<ProcessRun> RunAsync(string[] args)
    {
        var mgrp = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), args);
        mgrp.Environment["XDG_CACHE_HOME"] = Path.Combine(_folder.FullName, "cache");
        return ProcessRun.RunAsync(mgrp, Token);
    }
}
