using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Calls;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class KeyGrantsTests
{
    [Theory]
    [InlineData("mon", "profile rbd")]
    [InlineData("mon", "allow r fsname=cephfs, allow profile fs-client network 10.0.0.0/8")]
    [InlineData("mon", "profile simple-rados-client-with-blocklist")]
    [InlineData("mgr", "profile rbd pool=red")]
    [InlineData("osd", "profile rbd pool=red, profile rbd-read-only pool=images namespace=team")]
    [InlineData("osd", "allow class-read object_prefix rbd_children; allow rwx pool red")]
    [InlineData("osd", "allow r class-read pool=\"a b\" namespace=team* object_prefix x")]
    [InlineData("osd", "allow rw pool=a namespace=\"\"")]
    [InlineData("osd", "allow rw tag cephfs data=cephfs, allow rw namespace=n tag cephfs data=small")]
    [InlineData("mds", "allow rw fsname=cephfs")]
    [InlineData("mds", "allow rwps fsname=cephfs path=/ root_squash")]
    [InlineData("mds", "allow r, allow rw path=/volumes/a uid=1 gids=1,2, allow rws path=\"/.a b\"")]
    public void A_key_may_write_to_named_pools_and_paths(string service, string caps) =>
        Assert.Null(KeyGrants.FindRefused(RadosKey.Writer, service, caps));

    [Theory]
    [InlineData("mon", "allow rw")]
    [InlineData("mon", "allow rx")]
    [InlineData("mon", "allow *")]
    [InlineData("mon", "profile rbd-mirror")]
    [InlineData("mon", "allow command \"auth get\"")]
    [InlineData("mgr", "allow r")]
    [InlineData("mgr", "profile rbd")]
    [InlineData("osd", "profile rbd")]
    [InlineData("osd", "profile rbd namespace=a")]
    [InlineData("osd", "profile rbd pool=\"\"")]
    [InlineData("osd", "allow r")]
    [InlineData("osd", "allow * pool=a")]
    [InlineData("osd", "allow rw namespace=a")]
    [InlineData("osd", "allow rw object_prefix pool")]
    [InlineData("osd", "allow rw tag cephfs data=*")]
    [InlineData("osd", "allow rw tag cephfs data=all")]
    [InlineData("osd", "allow rw tag cephfs data=all network 10.0.0.0/8")]
    [InlineData("osd", "allow rw tag cephfs metadata=cephfs")]
    [InlineData("osd", "allow rw pool=a\nallow *")]
    [InlineData("mds", "allow")]
    [InlineData("mds", "allow rw")]
    [InlineData("mds", "allow * path=/a")]
    [InlineData("mds", "allow rw path=/")]
    [InlineData("mds", "allow rw path=\"//\"")]
    [InlineData("mds", "allow rw path=/./")]
    [InlineData("mds", "allow rw path=/a/..")]
    [InlineData("other", "allow r")]
    public void A_wider_grant_is_refused(string service, string grant) =>
        Assert.Equal(grant, KeyGrants.FindRefused(RadosKey.Writer, service, grant));

    [Theory]
    [InlineData("profile rbd pool=red, allow rw")]
    [InlineData("profile rbd pool=red;allow rw")]
    [InlineData("allow rw, profile rbd pool=red")]
    public void Every_grant_in_a_list_is_checked(string caps) =>
        Assert.Equal("allow rw", KeyGrants.FindRefused(RadosKey.Writer, "osd", caps));
}
