package io.ringrift.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;

/** Refuses a number that Jackson would change to fit its type. Only a fraction may be rounded. */
final class CheckedNumbers extends JsonParserDelegate {
    CheckedNumbers(JsonParser parser) {
        super(parser);
    }

    /** Jackson would read 200 as -56. */
    @Override
    public byte getByteValue() throws IOException {
        return (byte) checked(super.getByteValue(), byte.class);
    }

    @Override
    public float getFloatValue() throws IOException {
        return (float) checked(super.getFloatValue(), float.class);
    }

    @Override
    public double getDoubleValue() throws IOException {
        return checked(super.getDoubleValue(), double.class);
    }

    private double checked(double read, Class<?> type) throws IOException {
        BigDecimal stored = new BigDecimal(getText());
        boolean fits = Double.isFinite(read)
                && (hasToken(JsonToken.VALUE_NUMBER_INT)
                        ? stored.compareTo(new BigDecimal(read)) == 0
                        : stored.signum() == Math.signum(read));
        if (!fits) {
            throw new InputCoercionException(
                    this,
                    "a " + type + " cannot hold " + getText() + "; use a larger type, such as BigDecimal",
                    currentToken(),
                    type);
        }
        return read;
    }
}
