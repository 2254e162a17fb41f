using System.Text;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services.Auth;

/// <summary>Keyrings as people save them.</summary>
public sealed class KeyringTests
{
    private const string Key = "AQBAAAAAAAAAABAAAAECAwQFBgcICQoLDA0ODw==";

    [Theory]
    [InlineData("[client.t]\n\tkey = " + Key + "\n\tcaps_mon = \"allow r\"\n")]
    [InlineData("[client.t]\n\tkey = " + Key + "   # of the backup host\n\tcaps mon = \"allow r\"\n")]
    [InlineData("[client.t]\n\tkey = \"" + Key + "\"\n\tcaps mon = 'allow r'\n")]
    [InlineData("\ufeff[client.t]\r\nkey=" + Key + "\r\ncaps  mon = allow r ; to look\r\nauid = 0\r\n")]
    [InlineData("[client.t]\nkey = " + Key + "\n[client.t]\ncaps-mon = allow r")]
    [InlineData("[{\"entity\":\"client.t\",\"key\":\"" + Key + "\",\"caps\":{\"mon\":\"allow r\"}}]")]
    [InlineData("[client.t]\r\tkey = " + Key + " # old\r\tcaps mon = \"allow r\"\r")]
    public void A_keyring_keeps_its_caps_however_it_is_written(string text)
    {
        var entry = Assert.Single(AuthKeyring.Parse(Encoding.UTF8.GetBytes(text)));

        Assert.Equal(("client.t", Key), (entry.Key.ToString(), entry.Value.Key.ToBase64()));
        Assert.Equal([KeyValuePair.Create("mon", "allow r")], entry.Value.Caps);
    }

    [Theory]
    [InlineData("[{\"entity\":\"client.t\",\"key\":\"" + Key + "\",\"caps\":{\"mon\":\"allow r\"}]")]
    [InlineData("[" + Key + "]\nkey = x\n")]
    [InlineData(Key)]
    [InlineData("key = " + Key)]
    [InlineData("[client.t]\nkey = " + Key + Key)]
    [InlineData("[client.t]\nkey = \"" + Key)]
    [InlineData("[client.t]\n" + Key + "\n")]
    [InlineData("[client.t]\nkey = \"" + Key + "\" " + Key)]
    public void No_error_shows_a_key(string text)
    {
        var refused = Assert.ThrowsAny<FormatException>(() => AuthKeyring.Parse(text));

        Assert.Matches("^(line [0-9]+: |client.t has no key$)", refused.Message);
        Assert.DoesNotContain(Key[..8], refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_exported_keyring_can_be_parsed_again()
    {
        const string Caps = """allow command "auth get" with entity regex "mds\.[a-z]+"; allow r""";
        var entry = Assert.Single(AuthKeyring.Parse($"[client.t]\nkey = {Key}"));
        var text = new StringBuilder();
        AuthKeyring.Append(text, entry.Key, entry.Value with { Caps = new Dictionary<string, string> { ["mon"] = Caps } });

        Assert.Equal(Caps, Assert.Single(AuthKeyring.Parse(text.ToString())).Value.Caps["mon"]);
    }

    [Fact]
    public void Invalid_caps_are_imported_with_a_health_check_unless_they_belong_to_the_caller()
    {
        var client = new TestQuorum(1).Start().Connect("a");
        int Import(string name) => client.Run(
            new { prefix = "auth import" }, Encoding.UTF8.GetBytes($"[client.{name}]\nkey = {Key}\ncaps mon = alow r\n")).Code;

        Assert.Equal((0, -22), (Import("odd"), Import("admin")));
        Assert.Matches("AUTH_BAD_CAPS: 1 .*\n.*client.odd mon capability", client.Type("health detail"));
        client.Type("auth rm client.odd");
        Assert.DoesNotMatch("AUTH_BAD_CAPS", client.Type("health detail"));
    }

    [Fact]
    public void A_keyring_that_is_not_in_utf8_is_refused_and_changes_nothing()
    {
        var client = new TestQuorum(1).Start().Connect("a");

        var reply = client.Run(
            new Dictionary<string, object> { ["prefix"] = "auth import" },
            Encoding.Latin1.GetBytes($"[client.t]\nkey = {Key}\ncaps osd = \"allow r pool='\u00fc'\"\n"));

        Assert.Equal(-22, reply.Code);
        Assert.StartsWith("error decoding keyring: line 3: ", reply.Status, StringComparison.Ordinal);
        Assert.Equal(-2, client.Run("auth get", "entity", "client.t").Code);
    }
}
