using System.Text;
using System.Text.Json;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary><c>osd new</c>, with which every tool that prepares disks begins.</summary>
public sealed class OsdCreationTests
{
    private const string Key = "AQAAAAAAAAAAABAAAAECAwQFBgcICQoLDA0ODw==";
    private const string OtherKey = "AQAAAAAAAAAAABAA/wECAwQFBgcICQoLDA0ODw==";
    private const string Uuid = "11111111-1111-1111-1111-111111111111";

    private readonly TestClient _client = new TestQuorum(1).Start().Connect("a");

    [Fact]
    public void Osd_new_is_idempotent_with_the_same_secrets_and_refuses_different_ones()
    {
        var secrets = new { cephx_secret = Key, cephx_lockbox_secret = Key, dmcrypt_key = "d" };
        Assert.Equal((0, "", "0\n"), New(Uuid, secrets));
        Assert.Equal((0, "", "0\n"), New(Uuid, secrets));
        Assert.Equal((0, "", "0\n"), New(Uuid, new { cephx_secret = Key }));

        Refuse("entity osd.0 exists but key does not match", Uuid, new { cephx_secret = OtherKey });
        Refuse("dm-crypt key for osd.0 exists but does not match", Uuid, secrets with { dmcrypt_key = "e" });
        Assert.Contains(Key, _client.Run("auth get", "entity", "osd.0").Output, StringComparison.Ordinal);
        Assert.Equal("d", _client.Run("config-key get", "key", $"dm-crypt/osd/{Uuid}/luks").Output);
    }

    [Fact]
    public void Osd_new_refuses_a_key_for_an_existing_OSD_that_has_none()
    {
        New(Uuid, null);

        Refuse("osd.0 exists but secrets do not match: nothing was stored", Uuid, new { cephx_secret = Key });

        Assert.Equal(-2, _client.Run("auth get", "entity", "osd.0").Code);
    }

    [Fact]
    public void Invalid_secrets_create_no_OSD_and_are_not_shown_in_the_error()
    {
        const string Secret = "hidden";
        Invalid(
            "requires both a cephx lockbox secret and a dm-crypt key.", """{"cephx_secret":"hidden","cephx_lockbox_secret":"hidden"}""");
        Invalid("requires a cephx secret.", """{"cephx_lockbox_secret":"hidden","dmcrypt_key":"hidden"}""");
        Invalid("invalid cephx secret.", """{"cephx_secret":"hidden"}""");
        Invalid("invalid secrets: expected a JSON object whose values are strings", """{"cephx_secret":1,"a":"hidden"}""");
        Invalid("invalid secrets: expected a JSON object whose values are strings", """["hidden"]""");
        Invalid("invalid secrets: expected a JSON object; syntax error in line 1", "hidden");
        Assert.Equal("", _client.Run("osd ls").Output.Trim());

        void Invalid(string reason, string input)
        {
            var (code, status, _) = _client.Run(new { prefix = "osd new", uuid = Uuid }, Encoding.UTF8.GetBytes(input));
            Assert.Equal((-22, reason), (code, status));
            Assert.DoesNotContain(Secret, status, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Osd_new_sets_the_given_device_class()
    {
        New(Uuid, new { crush_device_class = "nvme" });

        Assert.Equal("0\n", _client.Run("osd crush class ls-osd", "class", "nvme").Output);
    }

    private (int Code, string Status, string Output) New(string uuid, object? secrets) => _client.Run(
        new { prefix = "osd new", uuid }, secrets is null ? null : JsonSerializer.SerializeToUtf8Bytes(secrets));

    private void Refuse(string reason, string uuid, object secrets)
    {
        var (code, status, _) = New(uuid, secrets);
        Assert.Equal(-17, code);
        Assert.StartsWith(reason, status, StringComparison.Ordinal);
    }
}
