using System.CommandLine;
using System.Diagnostics;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.TestKit;
using ShellRun = MgrPlatform.TestKit.Processes.ToolRun;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>Runs the examples of every <c>--help</c>, in their order, next to the demo cluster.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class HelpExampleTests : IDisposable
{
    private const string Demo = "mgrp dev --demo";

    /// <summary>The files and the key that the examples take for granted.</summary>
    private const string Setup = """
        mgrp snapshot -o prod.snapshot
        mgrp ceph report > report.json
        mgrp ceph auth get-or-create client.mgrp mon 'allow r' mgr 'allow r' >> .mgrp/ceph.client.admin.keyring
        mgrp module new hello --lang python --dir my-plugins
        sed -i s/0.1.0/0.2.0/ my-plugins/hello/plugin.json
        mgrp module pack my-plugins/hello
        echo '{format: 1, modules: {checkup: {mode: observe}}}' > modules.yaml
        mkdir .zfunc
        """;

    /// <summary>Examples with these texts need a Ceph host, a web server, another shell or an SDK's test fixture.</summary>
    private static readonly string[] NotRun = ["/etc/ceph/", "mgrp mon ", "/srv/www/", "completion fish", "test-cluster"];

    private static readonly string[] Servers = ["mgrp dev ", "mgrp module dev ", "mgrp sidecar "];

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly HashSet<string> _done = [Demo];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_examples_work_on_the_demo()
    {
        Require.Program("openssl");
        await using var demo = new RunningCommand(Bash(Demo, isServer: true));
        await demo.ExpectLineAsync("READY", Token);
        await demo.TypeAsync("backfill instant", Token);
        await RunAsync(Setup);

        await RunExamplesAsync(Subcommands.CreateRoot());

        Assert.Contains("mgrp preview osd out 3", _done);
        await demo.StopAsync(Token);
    }

    private async Task RunExamplesAsync(Command command)
    {
        // A remark follows three spaces. The simulated hosts cannot run the commands that guard would run on them.
        var lines = HelpWithExamples.ExamplesOf(command)
            .Select(static example => example.Split(["   ", " --boot-id-command ", " -- systemctl "], StringSplitOptions.None)[0]);
        await RunInOrderAsync([.. lines.Where(line => !NotRun.Any(line.Contains) && _done.Add(line))], server: null);
        foreach (var subcommand in command.Subcommands)
        {
            await RunExamplesAsync(subcommand);
        }
    }

    /// <summary>A server keeps running for the examples after it.</summary>
    private async Task RunInOrderAsync(string[] lines, RunningCommand? server)
    {
        foreach (var (index, line) in lines.Index())
        {
            if (Servers.Any(start => line.StartsWith(start, StringComparison.Ordinal)))
            {
                await using var started = new RunningCommand(Bash(line, isServer: true));
                await started.ExpectLineAsync("READY", Token);
                await RunInOrderAsync(lines[(index + 1)..], started);
                await started.StopAsync(Token);
                return;
            }

            if (line == "hello Ada")
            {
                await server!.TypeAsync(line, Token);
                await server.ExpectLineAsync("Hello, Ada!", Token);
            }
            else
            {
                await RunAsync(line);
            }
        }
    }

    private async Task RunAsync(string script)
    {
        var run = await ShellRun.RunAsync(Bash(script, isServer: false), Token);

        // The other hard disk of its host has no room for the data of osd.3, so that verdict is "unsafe".
        var expected = script.StartsWith("mgrp preview osd out 3", StringComparison.Ordinal) ? 125 : 0;
        Assert.True(run.ExitCode == expected, $"{script}\n{run.Everything}");
        Assert.DoesNotContain("does not exist", run.Output, StringComparison.Ordinal);
    }

    private ProcessStartInfo Bash(string script, bool isServer)
    {
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"));
        var program = string.Join(' ', info.ArgumentList.Prepend(info.FileName).Select(static word => Commands.ShellWords.Quote(word)));
        info.FileName = "bash";
        info.ArgumentList.Clear();
        info.ArgumentList.Add("-ec");
        info.ArgumentList.Add($$"""
            umask 022
            mgrp() { {{(isServer ? "exec " : "")}}{{program}} "$@"; }
            ceph() { mgrp ceph "$@"; }
            {{script.Replace("~/", "./", StringComparison.Ordinal)}}
            """);
        info.WorkingDirectory = _folder;
        info.Environment["TMPDIR"] = _folder;
        info.Environment["PATH"] = $"{AppContext.BaseDirectory}:{info.Environment["PATH"]}"; // guard cannot run a shell function.
        info.Environment["CEPH_CONF"] = Path.Combine(_folder, ".mgrp", "ceph.conf"); // Never fall back to a real cluster.
        info.Environment.Remove("CEPH_ARGS");
        return info;
    }
}
