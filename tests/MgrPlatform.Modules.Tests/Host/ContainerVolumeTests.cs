using System.Text;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A small /dev/shm, and a state directory that belongs to another user.</summary>
public sealed class ContainerVolumeTests : IDisposable
{
    private const int NoSpace = 28;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const string Reader = """
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('reader')
            def read(self):
                return 0, self.get('pg_dump')['text'], ''
        """;

    private readonly string _state = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    [Fact]
    public void A_document_that_does_not_fit_in_memory_goes_to_disk_and_leaves_nothing_behind()
    {
        using (var run = new RunFolder(_state))
        {
            var memory = PrivateFolder.Ensure(Path.Combine(run.FullName, "documents"));
            using var files = new DocumentFiles(memory, run.OnDisk, TimeProvider.System);

            var path = files.PathOf(TooLargeForMemory());

            Assert.StartsWith(_state, path, StringComparison.Ordinal);
            Assert.Equal("""{"text":"whole"}""", File.ReadAllText(path));
            Assert.Empty(Directory.GetFiles(memory));
        }

        Assert.Empty(Directory.GetFiles(_state, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void The_documents_of_a_killed_host_are_removed_and_those_of_a_running_one_are_not()
    {
        var abandoned = PrivateFolder.Ensure(Path.Combine(_state, "documents", "mgrp-1-killed"));
        using var running = new RunFolder(_state);
        PrivateFolder.Ensure(running.OnDisk);
        using var next = new RunFolder(_state);

        next.RemoveAbandoned(static (_, _) => { });

        Assert.False(Directory.Exists(abandoned));
        Assert.True(Directory.Exists(running.OnDisk));
    }

    [Fact]
    public async Task A_sandboxed_module_reads_a_document_on_disk()
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "reader", "module.py", Reader);
            TestModuleHost.WriteFile(plugins, "reader", "plugin.json", """
                {"name": "reader", "version": "1.0.0", "language": "python", "sandbox": {}, "capabilities": {"documents": ["pg_dump"]}}
                """);
            backend.Streamed = TooLargeForMemory();
            backend.Enable("reader");
        });
        await test.UntilRunningAsync("reader");

        var result = await test.CallAsync("reader");

        Assert.Equal(("whole", ""), (result.OutputText.Trim(), result.Status));
        test.Backend.Disable("reader");
        await Eventually.SeeAsync(
            () => Directory.GetDirectories(Directory.GetDirectories(Path.Combine(test.Folder, "state", "documents")).Single()),
            static folders => folders.Length == 0,
            "the run's links on disk are removed",
            TestContext.Current.CancellationToken);
    }

    [Fact]
    public void On_a_volume_of_another_user_the_existing_state_stays_in_place_and_becomes_private()
    {
        var existing = Directory.CreateDirectory(Path.Combine(_state, "data", "module")).FullName;

        StateFolder.MakeSubfoldersPrivate(_state);

        Assert.True(Directory.Exists(existing));
        Assert.All(Directory.GetDirectories(_state), static folder => Assert.Equal(Private, File.GetUnixFileMode(folder)));
    }

    [Fact]
    public void On_a_volume_of_another_user_a_link_in_place_of_a_subdirectory_is_refused()
    {
        Directory.CreateSymbolicLink(Path.Combine(_state, "packages"), PrivateFolder.Ensure(Path.Combine(_state, "elsewhere")));

        var error = Assert.Throws<IOException>(() => StateFolder.MakeSubfoldersPrivate(_state));

        Assert.Contains("packages is not a directory of user", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_state, recursive: true);

    /// <summary>Its first write fails halfway, as on a full file system.</summary>
    private static Document TooLargeForMemory()
    {
        var writes = 0;
        return Document.Streamed("pg_dump", 1, output =>
        {
            Encoding.UTF8.GetBytes("""{"text":""", output);
            if (++writes == 1)
            {
                throw new IOException("No space left on device", NoSpace);
            }

            Encoding.UTF8.GetBytes("\"whole\"}", output);
        });
    }
}
