using MgrPlatform.Conformance.Tests.Replay;
using MgrPlatform.Conformance.Tests.Schema;
using MgrPlatform.Conformance.Tests.Transcripts;

namespace MgrPlatform.Conformance.Tests;

/// <summary>Each SDK's real runner, held to each conversation of plugin-sdk/protocol/transcripts.</summary>
[Trait("tier", "slow")]
public sealed class TranscriptTests
{
    private static readonly string[] Main = ["calls-that-read", "documents", "load-error", "opening"];

    /// <summary>
    /// Each SDK plays the main transcripts in the quick tier, and all of them in CI. Its other runtimes have the same runner, so they
    /// play them one tier later.
    /// </summary>
    public static IEnumerable<TheoryDataRow<string, string>> Conversations(bool inGate) =>
        from name in Transcript.Names
        let transcript = Transcript.Load(name)
        let languages = transcript.Languages
        from sdk in SdkUnderTest.All.Concat(SdkUnderTest.Others)
        where (languages.IsEmpty || languages.Contains(sdk.Language)) && inGate == (SdkUnderTest.All.Contains(sdk) || Main.Contains(name))
        where !transcript.NeedsNode || sdk.Language != "javascript" || SdkUnderTest.All.Contains(sdk) // The others run on Jint.
        let row = new TheoryDataRow<string, string>(sdk.Name, name)
        select SdkUnderTest.All.Contains(sdk) && Main.Contains(name) ? row : row.WithTrait("tier", "slow");

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Conversations), false)]
    public Task Every_runtime_conforms(string runtime, string transcript) => The_runner_follows_the_transcript(runtime, transcript);

    [Fact]
    public void The_transcripts_cover_every_schema_method_for_each_SDK() => Assert.All(SdkUnderTest.All, sdk =>
    {
        var played = Transcript.Names.Select(Transcript.Load)
            .Where(transcript => transcript.Languages.IsEmpty || transcript.Languages.Contains(sdk.Language))
            .SelectMany(transcript => transcript.Lines.Select(line => line.Content))
            .Select(line => line.ContainsKey("log") ? "runner.log" : $"{line["from"]}.{line["message"]?["method"]}");

        Assert.Contains("runner.get", ProtocolSchema.Methods);

        // Only the SDKs of mgrp 0.8 send this notification, and the host ignores it.
        Assert.Equal(["runner.listener_closed"], ProtocolSchema.Methods.Except(played));
    });

    [Theory]
    [MemberData(nameof(Conversations), true)]
    public async Task The_runner_follows_the_transcript(string language, string transcript)
    {
        var sdk = SdkUnderTest.Of(language);
        var interpreter = sdk.RequireInterpreter();
        var folder = Directory.CreateTempSubdirectory("mgrp-conformance-");
        try
        {
            await using var conversation = await Conversation.StartAsync(
                sdk, interpreter, Transcript.Load(transcript), folder.FullName, TestContext.Current.CancellationToken);
            await conversation.PlayAsync(TestContext.Current.CancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
