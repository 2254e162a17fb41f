namespace MgrPlatform.Cli.Tests.Dev;

[Trait("tier", "gate")]
[Collection(TestCollections.DevClusters)]
public sealed class PromptTests : IDisposable
{
    private const string EmptyPrompt = @"^> \z";
    private const string Up = "\eOA";
    private const string Left = "\eOD";
    private const string CtrlC = "\u0003";
    private const string CtrlD = "\u0004";
    private const string CtrlU = "\u0015";
    private const string CtrlZ = "\u001a";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_prompt_completes_recalls_and_edits_and_keeps_the_input_below_log_lines()
    {
        await RunAsync("module", "new", "hello", "--lang", "python");
        await using var shell = new TerminalShell(_folder);
        await shell.TypeAsync("\"$@\" module dev hello; echo code $?; stty -a\n", EmptyPrompt);

        await shell.TypeAsync("hell\tAda\r", $"^> hello Ada\nHello, Ada!.*\n{EmptyPrompt}");
        await shell.TypeAsync("stop h\t\t\t", @"^node-001  node-002  node-003\n> stop host node-00\z");
        await shell.TypeAsync($"{CtrlU}{Up}{Left}el", @"^> hello Adela\z");

        File.AppendAllText(Path.Combine(_folder, "hello", "module.py"), "# Saved.\n");
        await shell.SeeAsync(@"^[\d:]+ module hello: reloaded\n> hello Adela\z");
        await shell.TypeAsync("in\r", $"^Hello, Adelina!.*\n{EmptyPrompt}");

        await shell.TypeAsync("exit\r", @"^code 0\n[\s\S]*\sisig icanon .* echo ");
    }

    [Fact]
    public async Task Mistakes_and_Ctrl_C_affect_only_their_own_line()
    {
        await RunAsync("module", "new", "hello", "--lang", "python");
        File.AppendAllText(Path.Combine(_folder, "hello", "module.py"), "raise ValueError('broken')\n");
        await using var shell = new TerminalShell(_folder);
        await shell.TypeAsync("\"$@\" module dev hello --osds 0; echo code $?\n", $"^READY, but .*failed: hello.*\n{EmptyPrompt}");

        await shell.TypeAsync("config-key set note\tkept\r", $"^set note\n{EmptyPrompt}");
        await shell.TypeAsync($"osd tre{CtrlC}", $@"^> osd tre\^C\n{EmptyPrompt}");
        await shell.TypeAsync($"config-key set note -i -\roops{CtrlC}", $"^oops\n{EmptyPrompt}");
        await shell.TypeAsync($"config-key set a -i -\rone\rtwo{CtrlD}config-key \\\rget a\r", $"^> get a\none\ntwo\n[^>]*{EmptyPrompt}");
        await shell.TypeAsync("config-key set ~/a; >5\r", $"^set ~/a;\n{EmptyPrompt}");
        await shell.TypeAsync("config-key get '~/a;'\r", $"^>5\n[^>]*{EmptyPrompt}");
        await shell.TypeAsync("fsid >file\r", $@"EINVAL[\s\S]*not a shell, so '>file'[\s\S]*{EmptyPrompt}");
        await shell.TypeAsync("-w\r", "services:");
        await shell.TypeAsync($"discarded{CtrlC}", $@"^\^C.*\n{EmptyPrompt}");
        await shell.TypeAsync("latency osd.2 &&\rconfig-key rm note\r", $@"wrong arguments[\s\S]*skipped.*\n{EmptyPrompt}");
        await shell.TypeAsync("stop node-001\r", $@"'stop\s+host\s+node-001'\n{EmptyPrompt}");
        await shell.TypeAsync("guard reboot\r", $"^no valid command found\nError EINVAL.*\n'mgrp guard' .*\n{EmptyPrompt}");

        await shell.TypeAsync("stop mon.a\rstatus\r", @"type\s+'start\s+mon.a'");
        await shell.TypeAsync("start mon.a\rconfig-key get note\r", $@"^kept\n[\s\S]*{EmptyPrompt}");
        await shell.TypeAsync(CtrlC, "^code 0");
    }

    [Fact]
    public async Task A_cluster_runs_in_the_background_and_has_its_prompt_in_the_foreground()
    {
        await using var shell = new TerminalShell(_folder);
        await shell.TypeAsync("\"$@\" dev --mgrs 1 &\n", "^READY");
        await RunAsync("ceph", "--dir", ".mgrp", "osd", "stat");
        await shell.TypeAsync("jobs\n", "Running");

        await shell.TypeAsync("fg\n", EmptyPrompt);
        var modules = await shell.TypeAsync("module ls\r", $@"^webhook [\s\S]*{EmptyPrompt}");
        Assert.All(modules.Split('\n'), static row => Assert.InRange(row.Length, 0, 80));

        await shell.TypeAsync(CtrlZ, "Stopped");
        await shell.TypeAsync("fg\n", EmptyPrompt);
        await shell.TypeAsync("exi\t", @"^> exit \z");
        await shell.TypeAsync(CtrlU, EmptyPrompt);
        await shell.TypeAsync(CtrlZ, "Stopped");
        await shell.TypeAsync("bg\n", "&$");
        await RunAsync("ceph", "--dir", ".mgrp", "osd", "stat");
        await shell.TypeAsync("jobs\n", "Running");

        await shell.TypeAsync("fg; echo code $?\n", EmptyPrompt);
        await shell.TypeAsync("osd tre\t", @"^> osd tree\z");
        await shell.TypeAsync(CtrlU + CtrlD, "^Stopped.*\ncode 0");
    }

    private async Task RunAsync(params string[] arguments)
    {
        var run = await ToolRun.RunMgrpAsync(_folder, arguments);
        Assert.True(run.ExitCode == 0, run.Everything);
    }
}
