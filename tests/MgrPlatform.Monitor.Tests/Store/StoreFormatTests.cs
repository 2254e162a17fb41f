using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Monitor.Tests.Store;

/// <summary>Stores of other releases, and what a store takes of the disk.</summary>
public sealed class StoreFormatTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-store-");

    public StoreFormatTests() =>
        File.Copy(Path.Combine(AppContext.BaseDirectory, "stores", "format-1.db"), new MonitorDirectory(_folder.FullName).Store);

    private MonitorDirectory Folder => new(_folder.FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Written by <c>mgrp mon run</c> of the first release with that format.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_store_of_each_format_opens_and_serves_reads_and_writes(int format)
    {
        File.Copy(Path.Combine(AppContext.BaseDirectory, "stores", $"format-{format}.db"), Folder.Store, overwrite: true);
        var cluster = new TestQuorum(1);
        using (var old = SqliteMonitorStore.Open(Folder.Store))
        {
            var map = StoredMonMap.Read(old);
            var store = cluster.Add("a", map, map.Monitors["a"].Addresses).Store;
            store.Apply(new MonitorTransaction().EraseRange("mkfs", "", ""));
            foreach (var prefix in old.Prefixes())
            {
                foreach (var (key, value) in old.Read(prefix))
                {
                    store.Apply(new MonitorTransaction().Put(prefix, key, value));
                }
            }
        }

        cluster.Start();

        var client = cluster.Connect("a");
        Assert.Equal("hello", client.Run("config-key get", "key", "greeting").Output);
        Assert.Contains("data", client.Run("osd pool ls").Output, StringComparison.Ordinal);
        Assert.Equal(0, client.Run("config-key set", "key", "greeting", "val", "again").Code);
        cluster.Until(() => client.Run("mgr dump").Output.Contains("\"tentacle\"", StringComparison.Ordinal));
    }

    [Fact]
    public void Opening_an_older_store_moves_its_values_out_of_the_search_tree_and_keeps_all_of_them()
    {
        const string Layout = "SELECT sql FROM sqlite_master WHERE name = 'entries'";
        const string Content =
            "SELECT group_concat(line) FROM (SELECT prefix || key || hex(value) AS line FROM entries ORDER BY prefix, key)";
        File.Copy(Path.Combine(AppContext.BaseDirectory, "stores", "format-2.db"), Folder.Store, overwrite: true);
        Query("DELETE FROM commits");
        var before = Query(Content);
        Assert.Contains("WITHOUT ROWID", Query(Layout), StringComparison.Ordinal);

        SqliteMonitorStore.Open(Folder.Store).Dispose();

        Assert.DoesNotContain("WITHOUT ROWID", Query(Layout), StringComparison.Ordinal);
        Assert.NotNull(before);
        Assert.Equal(before, Query(Content));
    }

    [Fact]
    public void A_store_of_a_later_release_is_refused_and_left_unchanged()
    {
        using (var connection = new SqliteConnection($"Data Source={Folder.Store};Pooling=false"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText =
                "CREATE TABLE format (number INTEGER NOT NULL, release TEXT NOT NULL); INSERT INTO format VALUES (3, 'mgrp 7.1'); "
                + "DROP TABLE entries; DROP TABLE commits;";
            command.ExecuteNonQuery();
        }

        var before = File.ReadAllBytes(Folder.Store);
        var error = Assert.Throws<MonitorStoreException>(() => SqliteMonitorStore.Open(Folder.Store));

        Assert.Contains("in format 3, written by mgrp 7.1", error.Message, StringComparison.Ordinal);
        Assert.Contains("Start this monitor with mgrp 7.1 or a later one", error.Message, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllBytes(Folder.Store));
    }

    [Fact]
    public void Deleted_data_frees_disk_space_while_the_monitor_runs()
    {
        var path = Path.Combine(_folder.FullName, "large");
        using var store = SqliteMonitorStore.Create(path);
        Write(store, 40, static i => $"{i}");
        var before = new FileInfo(path).Length;
        store.Apply(new MonitorTransaction().EraseRange("k", "", ""));
        Write(store, 40, static _ => "one");
        Assert.InRange(new FileInfo(path).Length, 0, before * 3 / 4);
    }

    /// <summary>It cannot shrink piece by piece.</summary>
    [Fact]
    public void A_store_of_the_first_release_shrinks_when_it_is_opened()
    {
        var before = new FileInfo(Folder.Store).Length;
        using (var store = SqliteMonitorStore.Open(Folder.Store))
        {
            Write(store, 30, static i => $"{i}");
            store.Apply(new MonitorTransaction().EraseRange("k", "", ""));
            store.Sync();
        }

        Assert.True(new FileInfo(Folder.Store).Length > 20_000_000);
        using (var store = SqliteMonitorStore.Open(Folder.Store))
        {
            Assert.Equal("hello"u8, store.Get("mon_config_key", "greeting")!);
        }

        Assert.InRange(new FileInfo(Folder.Store).Length, 0, before * 2);
    }

    private string? Query(string text)
    {
        using var connection = new SqliteConnection($"Data Source={Folder.Store};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = text;
        return command.ExecuteScalar() as string;
    }

    /// <summary>A megabyte and a little each time, with which a store brings all that has gathered to its place.</summary>
    private static void Write(SqliteMonitorStore store, int times, Func<int, string> key)
    {
        for (var i = 0; i < times; i++)
        {
            store.Apply(new MonitorTransaction().Put("k", key(i), new byte[1_100_000]));
            store.Sync();
        }
    }
}
