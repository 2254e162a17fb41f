using System.Text;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>Configuration files as operators have them.</summary>
public sealed class ConfigTextTests
{
    [Fact]
    public void Sections_are_sorted_and_the_last_value_of_an_option_wins()
    {
        var sections = ConfigText.Parse(
            "; comment\nearly = 1\n[osd.0]\nhost = n1\n[global]\n  mon host = v2:1.2.3.4:3300\n\tmon_lease = 7  # so far\nmon lease=8\n"
            + "log_file = /var/log/$name.log\n[mon]\nquoted = \"a ; b\"\nlong = one\\\n two\n");

        Assert.Equal(
            "\n[global]\n\tearly = 1\n\tlog_file = /var/log/$name.log\n\tmon_host = v2:1.2.3.4:3300\n\tmon_lease = 8\n"
            + "\n[mon]\n\tlong = one two\n\tquoted = a ; b\n\n[osd.0]\n\thost = n1\n",
            ConfigText.Write(sections));
    }

    [Fact]
    public void An_unterminated_section_header_gets_the_Ceph_error_message()
    {
        var refused = Assert.Throws<FormatException>(() => ConfigText.Parse("[global\nx = 1\n"));

        Assert.Equal("parse error: expected '\"]\"' in line 1 at position 8\n", refused.Message);
    }

    [Fact]
    public void A_Windows_file_is_parsed_like_a_Unix_file()
    {
        var sections = ConfigText.Parse(
            "\ufeff[global]\r\nlog-file = /var/log/a\\#b.log\r\nosd_crush_location = root=default \\\r\nhost=h1\r\n"u8);

        Assert.Equal(
            "\n[global]\n\tlog_file = /var/log/a#b.log\n\tosd_crush_location = root=default host=h1\n", ConfigText.Write(sections));
    }

    [Fact]
    public void A_file_that_is_not_in_utf8_is_refused_and_changes_nothing()
    {
        var client = new TestQuorum(1).Start().Connect("a");

        var reply = client.Run(
            new Dictionary<string, object> { ["prefix"] = "config assimilate-conf" },
            Encoding.Latin1.GetBytes("[global]\nosd_max_backfills = 3\nosd_crush_location = host=D\u00fcsseldorf\n"));

        Assert.Equal((-22, "parse error: invalid UTF-8 found at line 3"), (reply.Code, reply.Status));
        Assert.Equal("[]", client.Run("config dump", "format", "json").Output.Trim());
    }

    [Fact]
    public void An_empty_file_produces_empty_output() => Assert.Equal("", ConfigText.Write(ConfigText.Parse("")));
}
