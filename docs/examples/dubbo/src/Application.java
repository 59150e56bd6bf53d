package example;

import org.apache.dubbo.config.annotation.DubboReference;
import org.apache.dubbo.config.annotation.DubboService;
import org.apache.dubbo.config.spring.context.annotation.EnableDubbo;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Three applications in one image. The variable ROLE selects one. */
@SpringBootApplication
@EnableDubbo
public class Application {
    @Profile("gateway")
    @RestController
    public static class Gateway {
        @DubboReference(retries = 0) Orders orders;

        @GetMapping("/order")
        String order() {
            return orders.order();
        }
    }

    @Profile("orders")
    @DubboService
    public static class OrdersService implements Orders {
        @DubboReference(retries = 0) Billing billing;

        public String order() {
            return "orders " + System.getenv("EDITION") + ", " + billing.bill();
        }
    }

    @Profile("billing")
    @DubboService
    public static class BillingService implements Billing {
        public String bill() {
            return "billing " + System.getenv("EDITION") + "\n";
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
