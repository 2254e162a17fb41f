using System.Diagnostics;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>From an author's folder to a cluster on our own monitors, with the verbs that she types.</summary>
public sealed class PackedPluginTests
{
    [Fact]
    [Trait("matrix", "full")]
    public async Task A_packed_module_includes_its_dependency_and_omits_private_files()
    {
        await using var cluster = await InProcessCluster.StartBareAsync();
        var folder = cluster.Folder;
        await MgrpAsync("module new hello --lang javascript");
        Write("index.mjs", """
            import { defineModule } from 'mgrp';
            import word from 'word';
            export default defineModule({ commands: { hello: { desc: 'Greet', perm: 'r', handler: () => word } } });
            """);
        Write("package.json", """{"dependencies": {"word": "1"}}""");
        Write(".env", "TOKEN=secret");
        Assert.Contains("run 'npm install'", await MgrpAsync("module pack hello", 1), StringComparison.Ordinal);
        Write("node_modules/word/index.js", "module.exports = 'ahoy';");
        Write("node_modules/linter/index.js", "");
        Write("node_modules/.package-lock.json", """{"packages": {"node_modules/linter": {"dev": true}, "node_modules/word": {}}}""");
        await ShellAsync("openssl ecparam -name prime256v1 -genkey -out hello/key.pem && openssl pkey -in hello/key.pem -pubout -out pub");
        Assert.Contains("key.pem contains a private key", await MgrpAsync("module pack hello", 1), StringComparison.Ordinal);
        File.Move($"{folder}/hello/key.pem", $"{folder}/key.pem");

        await MgrpAsync("module pack hello --out shelf");
        await MgrpAsync("module sign shelf/hello-0.1.0.mgrp --key key.pem");
        await MgrpAsync("module index shelf");
        await cluster.AskAsync("module trust add ops", await ShellAsync("cat pub"));
        Directory.CreateSymbolicLink($"{folder}/é府#%41", "shelf");
        await cluster.AskAsync($"module index set {folder}/é府#%41/index.json");

        Assert.Matches(
            "(?s)Signer: +ops\n.*hello is not installed in the cluster.\n$", await MgrpAsync("module show shelf/hello-0.1.0.mgrp"));
        Assert.Matches(
            @"^hello 0\.1\.0 \(signed by ops\) is installed and runs\nAccess:\n(  \+ .*\n)+$",
            await MgrpAsync("ceph module install hello"));
        Assert.EndsWith("are the same as in 0.1.0.\n", await MgrpAsync("module show shelf/hello-0.1.0.mgrp"), StringComparison.Ordinal);
        Assert.Equal("ahoy", await MgrpAsync("ceph hello"));
        Assert.DoesNotMatch(@"\.env|\.sdk|linter|mgrp", await ShellAsync("cd shelf && tar xvf hello-0.1.0.mgrp"));
        Assert.Equal(
            "Verified OK\n", await ShellAsync("openssl dgst -sha256 -verify pub -signature shelf/contents.sig shelf/contents.json"));

        void Write(string file, string text) => TestModuleHost.WriteFile(folder, "hello", file, text);

        Task<string> MgrpAsync(string words, int code = 0) => RunAsync(Mgrp.StartInfo(folder, words.Split(' ')), code);

        Task<string> ShellAsync(string line) => RunAsync(new ProcessStartInfo("sh", ["-c", line]) { WorkingDirectory = folder }, 0);
    }

    private static async Task<string> RunAsync(ProcessStartInfo info, int code)
    {
        var run = await ToolRun.RunAsync(info, TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == code, run.Everything);
        return code == 0 ? run.Output : run.Error;
    }
}
