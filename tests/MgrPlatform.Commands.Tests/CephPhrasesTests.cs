namespace MgrPlatform.Commands.Tests;

public sealed class CephPhrasesTests
{
    [Theory]
    [InlineData(13, "not authorized on pool=a", "not authorized on pool=a\naccess denied: check the mgr capabilities of your key")]
    [InlineData(13, "access denied: no", "access denied: no")]
    [InlineData(1, "snapshot is not protected", "snapshot is not protected")]
    public void A_modules_EACCES_gets_the_phrase_that_ceph_csi_matches(int errno, string status, string expected) =>
        Assert.Equal(expected, CephPhrases.MarkDenial(CommandResult.Failure(errno, status)).Status);
}
