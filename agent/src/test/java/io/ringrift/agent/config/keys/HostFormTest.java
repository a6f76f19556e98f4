package io.ringrift.agent.config.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostFormTest {
    @ParameterizedTest
    @CsvSource({
        "fd00:77:0:0:0:0:0:1%eth0, fd00:77::1",
        "[FD00::7], fd00::7",
        "0:0:0:0:0:0:0:1, ::1",
        "::, ::",
        "2001:db8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
        "2001:0:0:1:0:0:0:1, 2001:0:0:1::1",
        "2001:db8:0:0:1:0:0:1, 2001:db8::1:0:0:1",
        "fe80:1:2:3:4:5:0:0, fe80:1:2:3:4:5::",
        "::ffff:10.0.0.1, 10.0.0.1",
        "10.0.0.1, 10.0.0.1",
        "node-1.example.com, node-1.example.com"
    })
    void equalHostsAreWrittenAlike(String written, String plain) {
        assertThat(HostForm.plain(written)).isEqualTo(plain);
        assertThat(HostForm.plain(plain)).isEqualTo(plain);
    }

    @Test
    void urlsHaveBrackets() throws UnknownHostException {
        assertThat(HostForm.inUrl("fd00::7")).isEqualTo("[fd00::7]");
        assertThat(HostForm.inUrl("10.0.0.7")).isEqualTo("10.0.0.7");
        assertThat(HostForm.text(InetAddress.getByAddress(new byte[16]))).isEqualTo("::");
    }
}
