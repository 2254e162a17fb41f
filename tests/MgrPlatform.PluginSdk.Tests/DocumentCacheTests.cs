using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.TestKit;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class DocumentCacheTests : IHostChannel, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-documents-").FullName;
    private readonly ManualTimeProvider _time = new();
    private readonly DocumentCache _cache;
    private Action _onCall = static () => { };
    private int _version = 1;
    private long _size = IdleMemory.LargeBytes;
    private int _missingFiles;

    public DocumentCacheTests()
    {
        _cache = new DocumentCache(this, _time);
        File.WriteAllText(Path.Combine(_folder, "1"), """{"epoch": 1}""");
        File.WriteAllText(Path.Combine(_folder, "2"), """{"epoch": 2}""");
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Concurrent_readers_share_one_document()
    {
        await GetAsync();
        _version = 2;

        var documents = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => GetAsync()));

        Assert.Equal(2, Assert.Single(documents.Distinct<ModuleDocument>(ReferenceEqualityComparer.Instance)).Version);
    }

    [Fact]
    public async Task A_large_document_is_released_when_unused_and_stays_valid_for_the_module()
    {
        var first = await GetAsync();
        for (var read = 0; read < 2; read++)
        {
            _time.Advance(IdleMemory.IdleTime * 0.9);
            Assert.Same(first, await GetAsync());
        }

        _time.Advance(IdleMemory.IdleTime);

        Assert.NotSame(first, await GetAsync());
        Assert.Equal(1, first.Root.GetProperty("epoch").GetInt32());
    }

    [Fact]
    public async Task A_small_document_stays_in_the_cache()
    {
        _size = IdleMemory.LargeBytes - 1;
        var first = await GetAsync();

        _time.Advance(TimeSpan.FromDays(1));

        Assert.Same(first, await GetAsync());
    }

    [Fact]
    public async Task A_document_that_is_released_during_a_request_is_read_again()
    {
        await GetAsync();
        _onCall = () => _time.Advance(IdleMemory.IdleTime);

        Assert.Equal(1, (await GetAsync()).Root.GetProperty("epoch").GetInt32());
    }

    [Fact]
    public async Task A_file_that_the_host_has_removed_is_requested_again()
    {
        _missingFiles = 2;

        Assert.Equal(1, (await GetAsync()).Root.GetProperty("epoch").GetInt32());
    }

    [Fact]
    public async Task A_large_file_is_parsed_and_its_error_reaches_the_caller()
    {
        var (path, text) = (Path.Combine(_folder, "large"), new string('x', IdleMemory.LargeBytes));
        await File.WriteAllTextAsync(path, $"[\"{text}\", 7]", Token);
        Assert.Equal(7, (await JsonFiles.ReadAsync(path, Token))[1].GetInt32());

        await File.AppendAllTextAsync(path, "]", Token);
        await Assert.ThrowsAnyAsync<JsonException>(async () => await JsonFiles.ReadAsync(path, Token));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    ValueTask<JsonElement> IHostChannel.CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        _onCall();
        var path = Path.Combine(_folder, _missingFiles-- > 0 ? "missing" : $"{_version}");
        return ValueTask.FromResult((long?)parameters["have"] == _version
            ? JsonSerializer.SerializeToElement(new { version = _version, unchanged = true })
            : JsonSerializer.SerializeToElement(new { version = _version, path, size = _size }));
    }

    void IHostChannel.Notify(string method, JsonObject parameters) => throw new NotSupportedException();

    private async Task<ModuleDocument> GetAsync() => (await _cache.GetAsync("get", "pg_stats", [], Token))!;
}
