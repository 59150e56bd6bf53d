package example;

public interface Billing {
    String bill();
}
