using System.Text.RegularExpressions;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>Ordinary library calls work where a module may write. Elsewhere, they work after the error's advice is followed.</summary>
public sealed partial class LibraryCallTests
{
    public LibraryCallTests() => Assert.SkipUnless(KernelSupport.OfThisHost(null).CanSuperviseMetadata, "needs supervised system calls");

    [Theory]
    [InlineData("python", null)]
    [InlineData("python", 2)]
    [InlineData("node", null)]
    public Task Copies_and_locks_need_no_grant(string runtime, int? abi) => CheckWithoutGrantAsync(runtime, abi);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python-unforked", 2)]
    [InlineData("node", 2)]
    [InlineData("dotnet", null)]
    public Task Copies_and_locks_need_no_grant_on_additional_runtimes(string runtime, int? abi) => CheckWithoutGrantAsync(runtime, abi);

    [Fact]
    public async Task The_metadata_of_other_files_stays_protected()
    {
        await using var probe = await ProbeHost.StartAsync("python");
        var sibling = probe.CreateFile($"state/data/{probe.Name}2/file");
        var readable = Path.Combine(probe.Test.Plugins, probe.Name, "plugin.json");
        var own = probe.CreateFile($"{probe.DataDirectory}/file");
        var link = File.CreateSymbolicLink($"{probe.DataDirectory}/link", sibling).FullName;
        string[] Describe() => Array.ConvertAll(
            [sibling, readable, own], static string (string file) => $"{new FileInfo(file).UnixFileMode} {File.GetLastWriteTimeUtc(file)}");
        var before = Describe();
        (string Operation, string Target)[] cases =
        [
            ("chmod", sibling), ("chmod", link), ("chmod", $"{probe.DataDirectory}/../{probe.Name}2/file"), ("chmod", "plugin.json"),
            ("fchmod", readable), ("futimens", readable), ("setuid", own), ("give_away", own), ("trusted_attribute", own),
        ];

        foreach (var (operation, target) in cases)
        {
            Assert.Contains("[Errno 1]", await probe.FailAsync(operation, target), StringComparison.Ordinal);
        }

        Assert.Equal(before, Describe());
        Assert.Contains("[Errno 2]", await probe.FailAsync("chmod", own + ".missing"), StringComparison.Ordinal);
        Assert.Contains("[Errno 36]", await probe.FailAsync("chmod", new string('x', 5000)), StringComparison.Ordinal);
        var descriptors = new DirectoryInfo($"/proc/{probe.Status.ProcessId}/fd").GetFileSystemInfos();
        Assert.DoesNotContain(descriptors, static descriptor => descriptor.LinkTarget == "anon_inode:seccomp notify");
    }

    [Fact]
    public async Task No_grant_is_suggested_when_none_is_appropriate()
    {
        await using var probe = await ProbeHost.StartAsync("python");
        var file = probe.CreateFile("file");

        Assert.Contains("create symbolic links; no sandbox setting", await probe.FailAsync("symlink", file), StringComparison.Ordinal);
        Assert.Contains("start method 'fork'", await probe.FailAsync("spawn_lock", "-"), StringComparison.Ordinal);
        Assert.Contains("start method 'fork'", await probe.FailAsync("shared_memory", "-"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("python", "chmod move_to remove processes")]
    [InlineData("node", "copy_to")]
    public Task A_call_succeeds_with_the_advised_grant(string runtime, string operations) => FollowAdviceAsync(runtime, operations);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python", "read write copy_to connect listen program")]
    [InlineData("python-unforked", "processes")]
    [InlineData("node", "read write chmod move_to remove connect listen program")]
    [InlineData("jint", "read write")]
    [InlineData("dotnet", "read write chmod copy_to remove connect program")]
    public Task More_calls_succeed_with_the_advised_grant(string runtime, string operations) => FollowAdviceAsync(runtime, operations);

    private static async Task CheckWithoutGrantAsync(string runtime, int? abi)
    {
        await using var probe = await ProbeHost.StartAsync(runtime, abi);

        await probe.DoAsync("copies", probe.DataDirectory);
        if (probe.Name == "probe_py")
        {
            await probe.DoAsync("locks", "-");
        }

        Assert.Equal(0, probe.Status.Denied);
    }

    private static async Task FollowAdviceAsync(string runtime, string operations)
    {
        ProbeHost.RequireAbi(2); // Before that, no file can be moved to another directory.
        using var targets = new ProbeTargets();
        await using var probe = await ProbeHost.StartAsync(runtime);
        foreach (var operation in operations.Split(' '))
        {
            var target = operation switch
            {
                "connect" => $"{targets.TcpServer()}",
                "listen" => $"{targets.FreePort()}",
                "program" => "/bin/true",
                "write" or "copy_to" or "move_to" => probe.CreateFile($"{operation}/file") + ".new",
                _ => probe.CreateFile($"{operation}/file"),
            };
            var error = await probe.FailAsync(operation, target);
            var grant = Advice().Match(error).Groups[1];
            Assert.True(grant.Success, error);

            await probe.SetAsync("sandbox", $"{{{grant.Value.Replace("[PORT]", $"[{target}]", StringComparison.Ordinal)}}}");

            await probe.DoAsync(operation, target);
        }
    }

    [GeneratedRegex("to allow it, add (.*?) to \"sandbox\"")]
    private static partial Regex Advice();
}
