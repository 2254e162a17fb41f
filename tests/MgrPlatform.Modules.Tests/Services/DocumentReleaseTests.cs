using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Tests.Services;

public sealed class DocumentReleaseTests
{
    private readonly Clock _time = new();

    [Theory]
    [InlineData(299, true)]
    [InlineData(301, false)]
    public void A_version_is_kept_for_differences_for_five_minutes(int seconds, bool isKept)
    {
        var history = new DocumentHistory(_time);
        history.ChangesSince(0, Version(1));

        _time.Seconds += seconds;
        history.RemoveUnused();

        Assert.Equal(isKept, history.ChangesSince(1, Version(2)).HasValue);

        static Document Version(long version) =>
            new("map", version, () => Encoding.UTF8.GetBytes($$"""{"epoch":{{version}},"padding":"{{new string('x', 1000)}}"}"""));
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(11, 0)]
    public void The_file_of_a_streamed_document_and_its_link_stay_for_ten_seconds(int seconds, int remaining)
    {
        using var files = new DocumentFiles(Directory.CreateTempSubdirectory("mgrp-").FullName, "/nonexistent", _time);
        var run = Directory.CreateDirectory(Path.Combine(files.Folder, "run")).FullName;
        var links = new DocumentLinks(files.Folder, "/nonexistent", _time);
        var path = files.PathOf(Document.Streamed("large", 1, static output => Encoding.UTF8.GetBytes("{}", output)));
        JsonBytes.Write(json => links.WriteMembers(json, JsonElement.Parse($$"""{"path":"{{path}}"}"""), run));

        _time.Seconds += seconds;
        files.RemoveOld();
        links.RemoveOld();

        Assert.Equal(remaining, Directory.GetFiles(files.Folder, "*", SearchOption.AllDirectories).Length);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; } = 1000;

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }
}
